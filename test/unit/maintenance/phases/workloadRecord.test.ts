import assert from "node:assert/strict";
import { fakeClock } from "../../../fakes/fakeClock";
import { recordWorkloads, workloadOf } from "../../../../maintenance/phases/workloadRecord";
import { ownerObject, podObject } from "../../../fakes/podObjects";
import { memoryReads } from "../../../fakes/memoryReads";

describe("a workload that had 2 ready pods in the plan", () => {
    const key = "shop/Deployment/web";
    const pod = { namespace: "shop", owner: "Deployment/web", name: "web-1", uid: "1", node: "w1", serves: true };

    for (const [what, owner, required] of [
        ["must get back to 2 if it has lost one since", ownerObject("web", 4, 1), 2],
        ["must keep a pod that it has gained since", ownerObject("web", 4, 3), 3],
        ["needs all its pods once it has recovered", ownerObject("web", 4), undefined],
    ] as const)
        it(what, async () => {
            const notes = new Map();
            const scope = {
                host: { name: "w1" },
                inventory: {},
                settings: {},
                notes: { read: (name) => notes.get(name), write: async (name, text) => notes.set(name, text) },
                ports: {
                    reads: memoryReads({ "v1/pods": [podObject(pod)], "apps/v1/deployments": [owner] }),
                    clock: fakeClock(),
                },
            };
            await recordWorkloads(scope, { ready: { [key]: 2 } });
            assert.equal(workloadOf(scope, pod).readyBefore, required);
        });
});
