import assert from "node:assert/strict";
import { applyBody } from "../../../maintenance/adapters/kubernetes/apiRead";
import { freshReads } from "../../../maintenance/adapters/kubernetes/clusterReads";
import type { KubeApiServer } from "./kubeApiServer";

const requirement = { key: "disk", operator: "In", values: ["ssd", "nvme"] };
const onW1 = { key: "metadata.name", operator: "In", values: ["w1"] };
const nodeSelectorTerms = [{ matchExpressions: [requirement] }, { matchFields: [onW1] }];

/** What is read of a pod, as people write it. */
const metadata = {
    name: "web-1",
    namespace: "default",
    labels: { app: "web", empty: "" },
    annotations: { "batch.kubernetes.io/job-index-failure-count": "für köln ".repeat(50) },
    ownerReferences: [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "web-5f", uid: "u-2", controller: true }],
    finalizers: ["example.com/hold"],
};
const spec = {
    nodeName: "w1",
    terminationGracePeriodSeconds: 3600,
    hostNetwork: true,
    nodeSelector: { pool: "fast" },
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
    tolerations: [{ key: "a", operator: "Equal", value: "b", effect: "NoExecute" }, { operator: "Exists" }],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-web-1" } }],
};
const container = {
    ports: [{ hostPort: 8080, containerPort: 8080 }],
    resources: { requests: { cpu: "100m", memory: "1Gi" } },
};
const sidecar = { restartPolicy: "Always", resources: { requests: { cpu: "10m" } } };

/** Gives a real API server a pod, and expects all that is read of it to come back. */
export async function readsPodsInProtobuf({ api }: KubeApiServer): Promise<void> {
    const named = (one: object) => ({ name: "c", image: "example.com/web", ...one });
    const containers = { containers: [named(container)], initContainers: [{ ...named(sidecar), name: "i" }] };
    await applyBody(api, {
        path: "/api/v1/namespaces/default/pods/web-1",
        query: { fieldManager: "test", force: "true" },
        object: { apiVersion: "v1", kind: "Pod", metadata, spec: { ...spec, ...containers } },
    });
    const pods = await freshReads(api).list("v1/pods", { namespace: "default", name: "web-1" });
    const uid = pods[0]?.metadata?.uid;
    assert.match(uid ?? "", /^[0-9a-f-]{36}$/);
    const read = { ...spec, containers: [container], initContainers: [sidecar] };
    assert.deepEqual(pods, [{ metadata: { ...metadata, uid }, spec: read, status: { phase: "Pending" } }]);
}
