import assert from "node:assert/strict";
import { DEPLOYMENT } from "../../../../../../maintenance/adapters/kubernetes/protobuf/deploymentMessage";
import { parseProtobuf } from "../../../../../../maintenance/adapters/kubernetes/protobuf/envelope";
import { protobufAnswer, protobufOf } from "../../../../../fakes/kubernetesProtobuf";
import { DEPLOYMENT_SPEC, DEPLOYMENT_STATUS } from "../../../../../fakes/sampleDeployment";

const TYPE = { apiVersion: "apps/v1", kind: "Deployment" };
const read = (object: object) => parseProtobuf(protobufAnswer(TYPE, protobufOf("Deployment", object)), DEPLOYMENT);

describe("a Deployment in protobuf", () => {
    it("reads as it does in JSON", () => {
        const metadata = { name: "web", namespace: "shop", resourceVersion: "17", generation: 4 };
        const deployment = { metadata, spec: DEPLOYMENT_SPEC, status: DEPLOYMENT_STATUS };
        assert.deepEqual(read(deployment), deployment);
    });

    it("tells no replicas from a number that is left out, which means one", () => {
        assert.equal(read({ spec: { replicas: 0 } }).spec?.replicas, 0);
        assert.equal(read({ spec: {} }).spec?.replicas, undefined);
    });
});
