import assert from "node:assert/strict";
import { readPlan } from "../../../../maintenance/engine/plan";

describe("a plan in a journal", () => {
    it("is read with steps by role, or by sequence", () => {
        const byRole = { steps: [{ role: "worker", hosts: ["w1"] }], skipped: [] };
        const named = {
            steps: [
                { sequence: "cluster", hosts: [] },
                { sequence: "in-place", role: "worker", hosts: ["w1"] },
            ],
        };
        for (const plan of [byRole, named]) assert.deepEqual(readPlan(plan).steps, plan.steps);
    });

    it("is refused when a step without a sequence lacks its role or its hosts", () => {
        for (const step of [{ hosts: ["w1"] }, { role: "worker", hosts: [] }])
            assert.throws(() => readPlan({ steps: [step], skipped: [] }), { name: "ZodError" });
    });
});
