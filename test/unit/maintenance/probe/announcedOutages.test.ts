import assert from "node:assert/strict";
import { acceptedFailures } from "../../../../maintenance/probe/acceptedDowntime";
import { isRecovering } from "../../../../maintenance/probe/announcedOutages";
import { INGRESS, sample, tallyOf } from "./probeSamples";

describe("the failures that an announced outage excuses", () => {
    const event = (outage, time) => ({
        outage,
        time,
        namespace: "shop",
        owner: "StatefulSet/db",
        host: "w1",
        pod: "a",
    });
    const outages = [event("expected", 10_000), event("down", 11_000), event("over", 20_000)];
    const runOf = (namespace, successes) => ({
        targets: [{ ...INGRESS, namespaces: [namespace] }],
        tally: tallyOf(successes.map((planned) => sample({ planned }))),
    });
    const excused = (run, times) =>
        times.filter((planned) => acceptedFailures(run, { phases: [], outages })(sample({ planned, ok: false })));

    it("are those from the eviction until shortly after the route has responded again", () => {
        const run = runOf("shop", [9000, 23_000]);
        assert.deepEqual(excused(run, [9500, 10_000, 22_000, 27_000, 28_000]), [10_000, 22_000, 27_000]);
        assert.deepEqual(
            [27_000, 28_000].map((now) => isRecovering(run, outages, now)),
            [true, false],
        );
    });

    it("end a minute after the outage, if the route does not respond again", () => {
        assert.deepEqual(excused(runOf("shop", [9000]), [79_000, 80_000]), [79_000]);
    });

    it("are not those of another namespace", () => {
        assert.deepEqual(excused(runOf("blog", []), [15_000]), []);
    });

    it("do not keep the run waiting while the outage lasts", () => {
        assert.equal(isRecovering(runOf("shop", []), outages.slice(0, 2), 15_000), false);
    });
});
