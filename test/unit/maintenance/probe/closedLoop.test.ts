import assert from "node:assert/strict";
import { closedLoop } from "../../../../maintenance/probe/closedLoop";
import { every } from "./probeSamples";

describe("the closed-loop figure", () => {
    it("sends one request and pauses a second, while nothing fails", () => {
        assert.deepEqual(closedLoop("ingress/new", every(10)), { target: "ingress/new", requests: 10, failed: 0 });
    });

    it("hides an outage: 2 failures against an open loop's 25, because it sends nothing while one hangs", () => {
        const hangs = every(100, (planned) =>
            planned >= 2000 && planned < 4500 ? { ok: false, end: planned + 1000 } : {},
        );
        assert.equal(hangs.filter(({ ok }) => !ok).length, 25);
        assert.equal(closedLoop("ingress/new", hangs).failed, 2);
    });

    it("completely misses an outage between two of its requests", () => {
        const short = every(10, (planned) => ({ ok: planned < 300 || planned > 900 }));
        assert.equal(closedLoop("ingress/new", short).failed, 0);
    });

    it("has no requests without samples", () => {
        assert.deepEqual(closedLoop("x", []), { target: "x", requests: 0, failed: 0 });
    });
});
