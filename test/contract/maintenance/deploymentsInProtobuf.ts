import assert from "node:assert/strict";
import { applyBody } from "../../../maintenance/adapters/kubernetes/apiRead";
import { freshReads } from "../../../maintenance/adapters/kubernetes/clusterReads";
import { DEPLOYMENT_SPEC, DEPLOYMENT_STATUS } from "../../fakes/sampleDeployment";
import type { KubeApiServer } from "./kubeApiServer";

const PATH = "/apis/apps/v1/namespaces/default/deployments/read-back";

/** Gives a real API server a Deployment, and expects all that is read of it to come back. */
export async function readsDeploymentsInProtobuf({ api }: KubeApiServer): Promise<void> {
    const { metadata, spec } = DEPLOYMENT_SPEC.template;
    const named = (name: string) => (one: object) => ({ name, image: "example.com/web", ...one });
    const template = {
        metadata: { ...metadata, labels: DEPLOYMENT_SPEC.selector.matchLabels },
        spec: {
            ...spec,
            containers: spec.containers.map(named("c")),
            initContainers: spec.initContainers.map(named("i")),
        },
    };
    const which = { name: "read-back", namespace: "default" };
    const apply = (path: string, part: object) =>
        applyBody(api, {
            path,
            query: { fieldManager: "test", force: "true" },
            object: { apiVersion: "apps/v1", kind: "Deployment", metadata: which, ...part },
        });
    await apply(PATH, { spec: { ...DEPLOYMENT_SPEC, template } });
    await apply(`${PATH}/status`, { status: { ...DEPLOYMENT_STATUS, readyReplicas: 4 } });
    const [found] = await freshReads(api).list("apps/v1/deployments", which);
    const resourceVersion = found?.metadata?.resourceVersion;
    assert.match(resourceVersion ?? "", /^\d+$/);
    assert.deepEqual(found, {
        metadata: { ...which, resourceVersion, generation: 1 },
        spec: DEPLOYMENT_SPEC,
        status: DEPLOYMENT_STATUS,
    });
}
