import assert from "node:assert/strict";
import { checkedReboot } from "../../../fakes/checkedPlans";
import type { EvictablePod } from "../../../../maintenance/cluster/pods";
import { samplePod, sampleDisruptionFacts } from "../checks/disruption/sampleDisruptionFacts";

/** Warnings of a plan for w1. */
function warnings(pods: readonly EvictablePod[], guarded: readonly string[] = []): readonly string[] {
    const budgets = [{ namespace: "shop", name: "shop", disruptionsAllowed: 1, pods: guarded }];
    const planned = checkedReboot(sampleDisruptionFacts({ pods, budgets }), {
        selection: { hosts: ["w1"], roles: [], onlyRequired: false },
        maxParallelWorkers: 1,
        policy: "block",
        surge: false,
        runId: "run-1",
    });
    assert.ok(planned.kind === "plan");
    return planned.warnings;
}

describe("the plan's warnings about pods whose replacements are not awaited", () => {
    it("name one pod of each owner whose replicas cannot be read", () => {
        const owner = "CloneSet.apps.kruise.io/web";
        const pods = [
            samplePod("w1", "web-1", { owner }),
            samplePod("w1", "web-2", { owner }),
            samplePod("w1", "tool", { owner: "" }),
        ];
        assert.deepEqual(warnings(pods), [
            "quorate does not wait for replacements of pod shop/web-1 on w1 and 1 more, because CloneSet.apps.kruise.io/web is of an unknown kind: a PodDisruptionBudget would make the next host wait",
        ]);
    });

    it("skip pods that are awaited, belong to Jobs, stay on their hosts, or are protected by a PDB", () => {
        const kinds = ["Deployment", "ReplicaSet", "StatefulSet", "ReplicationController", "Job"];
        const pods = [
            ...kinds.map((kind) => samplePod("w1", kind.toLowerCase(), { owner: `${kind}/x` })),
            samplePod("w1", "kept", { owner: "StatefulSet.apps.kruise.io/db" }),
            samplePod("w2", "elsewhere", { owner: "" }),
        ];
        assert.deepEqual(warnings(pods, ["kept"]), []);
    });
});
