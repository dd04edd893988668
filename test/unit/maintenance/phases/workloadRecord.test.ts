import assert from "node:assert/strict";
import { recordWorkloads, workloadOf } from "../../../../maintenance/phases/workloadRecord";

describe("a workload that had 2 ready pods in the plan", () => {
    const key = "shop/Deployment/web";
    const pod = { namespace: "shop", owner: "Deployment/web", name: "web-1", uid: "1", node: "w1", serves: true };

    for (const [what, faults, required] of [
        ["must get back to 2 if it has lost one since", [{ key, ready: 1 }], 2],
        ["must keep a pod that it has gained since", [{ key, ready: 3 }], 3],
        ["needs all its pods once it has recovered", [], undefined],
    ] as const)
        it(what, async () => {
            const notes = new Map();
            const scope = {
                host: { name: "w1" },
                notes: { read: (name) => notes.get(name), write: async (name, text) => notes.set(name, text) },
                ports: {
                    replacementPods: { unscheduled: async () => [] },
                    pods: { evictable: async () => [pod], obstacles: async () => [], faults: async () => faults },
                },
            };
            await recordWorkloads(scope, { ready: { [key]: 2 } });
            assert.equal(workloadOf(scope, pod).readyBefore, required);
        });
});
