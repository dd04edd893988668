import assert from "node:assert/strict";
import { strandedPods } from "../../../../maintenance/adapters/kubernetes/nodeControl";

const pod = (name, kind, { spec = {}, status = {}, metadata = {} } = {}) => ({
    metadata: { namespace: "shop", name, ownerReferences: [{ kind, name, controller: true }], ...metadata },
    spec,
    status,
});
const containersReady = (status) => ({
    conditions: [
        { type: "Ready", status: "False" },
        { type: "ContainersReady", status },
    ],
});

describe("the pods of a dead node", () => {
    it("are sorted by what the out-of-service taint does to them", () => {
        const tolerations = [{ operator: "Exists" }];
        const unreachable = [{ key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute" }];
        const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data-db-0" } }];
        const pods = [
            pod("db-0", "StatefulSet", { spec: { volumes, tolerations: unreachable } }),
            pod("stubborn", "ReplicaSet", { spec: { tolerations } }),
            pod("deleted", "ReplicaSet", { spec: { tolerations }, metadata: { deletionTimestamp: "2027-01-01" } }),
            pod("done", "Job", { status: { phase: "Succeeded" } }),
            pod("proxy", "DaemonSet", { status: containersReady("True") }),
            pod("broken", "DaemonSet", { status: containersReady("False") }),
        ];
        assert.deepEqual(strandedPods(pods), {
            leaving: ["shop/db-0", "shop/deleted"],
            tolerating: ["shop/stubborn"],
            claims: ["shop/data-db-0"],
            unready: ["shop/DaemonSet/broken"],
        });
    });

    it("leave at once only if their first matching toleration has no time", () => {
        const lasting = (tolerationSeconds) => ({ operator: "Exists", effect: "NoExecute", tolerationSeconds });
        const volumes = (claimName) => [{ name: "data", persistentVolumeClaim: { claimName } }];
        const pods = Object.entries({
            zero: [lasting(0), lasting(undefined)],
            negative: [lasting(-1)],
            later: [lasting(3600)],
            never: [lasting(undefined), lasting(0)],
        }).map(([name, tolerations]) => pod(name, "StatefulSet", { spec: { tolerations, volumes: volumes(name) } }));
        assert.deepEqual(strandedPods(pods), {
            leaving: ["shop/zero", "shop/negative"],
            tolerating: ["shop/later (for at most 3600 s)", "shop/never"],
            claims: ["shop/zero", "shop/negative"],
            unready: [],
        });
    });
});
