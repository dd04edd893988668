import assert from "node:assert/strict";
import { closedLoop } from "../../../../maintenance/probe/targetTally";
import { every } from "./probeSamples";

describe("the closed-loop figure", () => {
    it("sends one request and pauses a second, while nothing fails", () => {
        assert.deepEqual(closedLoop(every(10)), { requests: 10, failed: 0, next: 10_092 });
    });

    it("hides an outage: 2 failures against an open loop's 25, because it sends nothing while one hangs", () => {
        const hangs = every(100, (planned) =>
            planned >= 2000 && planned < 4500 ? { ok: false, end: planned + 1000 } : {},
        );
        assert.equal(hangs.filter(({ ok }) => !ok).length, 25);
        assert.equal(closedLoop(hangs).failed, 2);
    });

    it("completely misses an outage between two of its requests", () => {
        const short = every(10, (planned) => ({ ok: planned < 300 || planned > 900 }));
        assert.equal(closedLoop(short).failed, 0);
    });

    it("has no requests without samples", () => {
        assert.deepEqual(closedLoop([]), { requests: 0, failed: 0, next: -Infinity });
    });
});
