import assert from "node:assert/strict";
import { strandedPods } from "../../../../maintenance/drain/endingPods";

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
});
