import assert from "node:assert/strict";
import { acceptedFailures } from "../../../../maintenance/probe/acceptedDowntime";
import { isRecovering } from "../../../../maintenance/probe/excusedSpans";
import { INGRESS, sample, tallyOf } from "./probeSamples";

describe("the failures that a Service's outage excuses", () => {
    const outageOf = (service, cause = "announced") => [
        { service, cause, start: 12_000, milliseconds: 0, state: "down" },
        { service, cause, start: 12_000, milliseconds: 8000, state: "over" },
    ];
    const runOf = (successes = []) => ({
        targets: [{ ...INGRESS, behind: { service: "shop/web", controller: "system/traefik" } }],
        tally: tallyOf(successes.map((planned) => sample({ planned }))),
    });
    const excused = (run, outages, times) =>
        times.filter((planned) => acceptedFailures(run, { phases: [], outages })(sample({ planned, ok: false })));

    it("are those from just before it until shortly after the route has responded again", () => {
        const [run, outages] = [runOf([9000, 23_000]), outageOf("shop/db")];
        assert.deepEqual(excused(run, outages, [9500, 10_000, 22_000, 27_000, 28_000]), [10_000, 22_000, 27_000]);
        assert.deepEqual(
            [27_000, 28_000].map((now) => isRecovering(run, outages, now)),
            [true, false],
        );
    });

    it("end a minute after the outage, if the route does not respond again", () => {
        assert.deepEqual(excused(runOf([9000]), outageOf("shop/db"), [79_000, 80_000]), [79_000]);
    });

    for (const [service, cause, isExcused] of [
        ["blog/db", "announced", false],
        ["system/traefik", "announced", true],
        ["system/metrics", "announced", false],
        ["shop/web", "removed", true],
        ["shop/db", "removed", false],
        ["shop/web", "other", false],
        ["shop/web", "unannounced", false],
    ])
        it(`${isExcused ? "include" : "exclude"} those of shop/web while ${service} is down: ${cause}`, () => {
            assert.equal(excused(runOf(), outageOf(service, cause), [15_000]).length, Number(isExcused));
        });

    it("do not keep the run waiting while the outage lasts", () => {
        assert.equal(isRecovering(runOf(), outageOf("shop/db").slice(0, 1), 15_000), false);
    });
});
