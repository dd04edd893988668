import assert from "node:assert/strict";
import fc from "fast-check";
import { JITTER, plannedAt } from "../../../../maintenance/probe/openLoop";

const schedules = fc.record({
    seed: fc.integer(),
    stream: fc.string(),
    rate: fc.double({ min: 0.01, max: 5000, noNaN: true }),
});

describe("the schedule of requests", () => {
    it("keeps order and rate: every request is within 40 % of the middle of its slot", async () => {
        await fc.assert(
            fc.property(schedules, fc.nat(10_000_000), (schedule, index) => {
                const interval = 1000 / schedule.rate;
                const middle = (index + 0.5) * interval;
                const at = plannedAt(schedule, index);
                assert.ok(Math.abs(at - middle) <= JITTER * interval * (1 + 1e-9));
                assert.ok(plannedAt(schedule, index + 1) > at);
            }),
        );
    });

    it("is the same for the same seed, and differs for another seed or target", () => {
        const plan = (seed: number, stream: string) =>
            Array.from({ length: 50 }, (_, index) => plannedAt({ seed, stream, rate: 50 }, index));
        assert.deepEqual(plan(7, "ingress/new"), plan(7, "ingress/new"));
        assert.notDeepEqual(plan(7, "ingress/new"), plan(8, "ingress/new"));
        assert.notDeepEqual(plan(7, "ingress/new"), plan(7, "ingress/reused"));
    });

    it("spreads the jitter evenly, so that it has no fixed rhythm", () => {
        const offsets = Array.from(
            { length: 10_000 },
            (_, index) => plannedAt({ seed: 1, stream: "x", rate: 1000 }, index) - index,
        );
        const tenths = Array.from({ length: 8 }, (_, tenth) => {
            const low = 0.1 + tenth * 0.1;
            return offsets.filter((offset) => offset >= low && offset < low + 0.1).length;
        });
        tenths.forEach((count) => assert.ok(count > 1100 && count < 1400, tenths.join(" ")));
    });

    it("does not lock onto one of three round-robin backends", () => {
        // One backend hangs. Our requests share the round robin with the regular requests of 29 other clients.
        const hits = [0, 0, 0];
        for (let index = 0; index < 3000; index += 1) {
            const backend = Math.floor(plannedAt({ seed: 3, stream: "x", rate: 10 }, index) / (100 / 3)) % 3;
            hits[backend] = (hits[backend] ?? 0) + 1;
        }
        hits.forEach((count) => assert.ok(count > 500, hits.join(" ")));
    });
});
