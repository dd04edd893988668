import assert from "node:assert/strict";
import fc from "fast-check";
import { evictable, allowsNoEviction } from "../../../../policies/graph/budgets";

const replicas = fc.integer({ min: 1, max: 300 });
const percentage = fc.integer({ min: 0, max: 100 });
const field = fc.constantFrom("maxUnavailable" as const, "minAvailable" as const);

describe("the evictions that a PDB allows", () => {
    it("and the pods that it keeps add up to all replicas, for absolute numbers", async () => {
        await fc.assert(
            fc.property(replicas, replicas, (all, value) => {
                const gone = evictable({ field: "maxUnavailable", value }, all) ?? 0;
                const kept = evictable({ field: "minAvailable", value }, all) ?? 0;
                assert.equal(gone + kept, all);
            }),
        );
    });

    it("are rounded up for percentages, for both minAvailable and maxUnavailable", async () => {
        await fc.assert(
            fc.property(replicas, percentage, (all, percent) => {
                const value = `${percent}%`;
                const share = (all * percent) / 100;
                const mayGo = evictable({ field: "maxUnavailable", value }, all) ?? Number.NaN;
                const kept = all - (evictable({ field: "minAvailable", value }, all) ?? Number.NaN);
                for (const pods of [mayGo, kept]) assert.ok(pods >= share && pods < share + 1);
            }),
        );
    });

    it("are none for any number of replicas if the PDB allows none", async () => {
        await fc.assert(
            fc.property(replicas, field, percentage, (all, of, percent) => {
                const allowance = { field: of, value: `${percent}%` };
                if (allowsNoEviction(allowance)) assert.equal(evictable(allowance, all), 0);
            }),
        );
    });

    it("are unknown for an invalid amount", () => {
        for (const value of [undefined, "half", true]) {
            assert.equal(evictable({ field: "maxUnavailable", value }, 3), undefined);
        }
    });
});
