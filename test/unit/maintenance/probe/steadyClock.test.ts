import assert from "node:assert/strict";
import fc from "fast-check";
import { steadyClock } from "../../../../maintenance/probe/preciseClock";

/** A machine whose clocks start apart from each other. */
function machine() {
    const clocks = { monotonic: 1_000_000, wall: 1_000_000, uptime: 5000 };
    const now = steadyClock({
        monotonic: () => clocks.monotonic,
        wall: () => clocks.wall,
        uptime: () => Math.floor(clocks.uptime / 1000) * 1000,
    });
    const pass = (milliseconds: number, ...which: (keyof typeof clocks)[]) => {
        for (const clock of which) clocks[clock] += milliseconds;
    };
    return {
        now,
        works: (milliseconds: number) => pass(milliseconds, "monotonic", "wall", "uptime"),
        sleeps: (milliseconds: number) => pass(milliseconds, "wall", "uptime"),
        isCorrected: (milliseconds: number) => pass(milliseconds, "wall"),
    };
}

describe("the prober's clock", () => {
    it("keeps running while the machine is suspended", () => {
        const { now, works, sleeps } = machine();
        works(500);
        sleeps(3600_000);
        works(500);
        assert.ok(Math.abs(now() - 1_000_000 - 3601_000) <= 1000);
    });

    it("ignores corrections of the wall clock in either direction", () => {
        const { now, works, isCorrected } = machine();
        for (const correction of [3600_000, -7200_000, 999]) {
            isCorrected(correction);
            works(100);
            now();
        }
        assert.equal(now(), 1_000_300);
    });

    it("never goes back, and stays accurate to two seconds whatever happens to the machine", async () => {
        const event = fc.tuple(fc.constantFrom("works", "sleeps", "isCorrected"), fc.integer({ min: 3000, max: 1e7 }));
        await fc.assert(
            fc.property(fc.array(event), (events) => {
                const { now, ...happens } = machine();
                let [last, passed] = [now(), 0];
                for (const [what, milliseconds] of events) {
                    happens[what as keyof typeof happens](milliseconds);
                    if (what !== "isCorrected") passed += milliseconds;
                    const present = now();
                    assert.ok(present >= last);
                    assert.ok(Math.abs(present - 1_000_000 - passed) <= 2000, `${present - 1_000_000} for ${passed}`);
                    last = present;
                }
            }),
        );
    });
});
