import assert from "node:assert/strict";
import { freshReads } from "../../../maintenance/adapters/kubernetes/clusterReads";
import { protobufAnswer, protobufList, protobufOf } from "../../fakes/kubernetesProtobuf";
import { list, startRebootApi, type Answer, type RebootApi } from "./rebootApi";

const pod = (name: string) => ({ metadata: { name, labels: { app: "web" } }, spec: { nodeName: "w1" } });
const bytes = (metadata: object, ...items: readonly Uint8Array[]) => ({
    body: protobufAnswer({ apiVersion: "v1", kind: "List" }, protobufList(metadata, items)),
});

describe("lists in protobuf over the Kubernetes API", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());
    const reads = async (answer: (next: string | null) => Answer) => {
        server = await startRebootApi(({ query }) => answer(query.get("continue")));
        return freshReads(server.api);
    };

    it("are read a part at a time", async () => {
        const pods = await reads((next) =>
            next === null
                ? bytes({ continue: "two" }, protobufOf("Pod", pod("a")), protobufOf("Pod", pod("b")))
                : bytes({}, protobufOf("Pod", pod("c"))),
        );
        const names = (await pods.list("v1/pods")).map(({ metadata }) => metadata?.name);
        assert.deepEqual(names, ["a", "b", "c"]);
    });

    it("may be empty", async () => {
        const empty = await reads(() => bytes({}));
        assert.deepEqual(await empty.list("v1/pods"), []);
    });

    it("are asked for, and taken as JSON from whom has no protobuf", async () => {
        const pods = await reads(() => list({ ...pod("a") }));
        assert.deepEqual(await pods.list("v1/pods"), [pod("a")]);
        assert.equal(server?.asked[0]?.accept, "application/vnd.kubernetes.protobuf,application/json");
    });

    it("can be of metadata alone", async () => {
        const { metadata } = pod("web-5f");
        const sets = await reads(() => bytes({}, protobufOf("PartialObjectMetadata", { metadata })));
        const [found] = await sets.listMetadata("apps/v1/replicasets");
        assert.equal(found?.metadata?.name, "web-5f");
    });

    it("are refused in the server's own words", async () => {
        const message = 'pods is forbidden: User "eve" cannot list resource "pods"';
        const body = protobufAnswer({ apiVersion: "v1", kind: "Status" }, protobufOf("Status", { message, code: 403 }));
        const pods = await reads(() => ({ status: 403, body }));
        await assert.rejects(pods.list("v1/pods"), { code: 403, reason: message });
    });
});
