import assert from "node:assert/strict";
import fc from "fast-check";
import { exceededSoFar } from "../../../../maintenance/probe/interimBudget";
import { probeReport } from "../../../../maintenance/probe/probeReport";
import { suspectFinder, suspectPhases } from "../../../../maintenance/probe/suspectPhases";
import { Duration } from "../../../../model/duration";
import { INGRESS, measurement, sample, tallyOf } from "./probeSamples";

const BUDGET = { failed: 0, outage: Duration.milliseconds(1), minRate: 0.5, maxStall: Duration.seconds(1) };
const targets = [{ ...INGRESS, namespaces: ["shop"] }];
const SECONDS = 400;

describe("the tally of a long measurement", () => {
    it("holds a minute and a half of samples, and three for each earlier failure", () => {
        const day = Array.from({ length: 86_400 }, (_, second) =>
            sample({ planned: second * 1000, ok: second % 10_000 !== 5000 }),
        );
        const tally = tallyOf(day);
        assert.ok(tally.of(INGRESS.name).samples.length <= 91 + 3 * 9);
        const { targets, failures, timeline } = probeReport(measurement([], { tally, end: 86_400_000 }), BUDGET);
        assert.deepEqual([targets[0].sent, targets[0].longestOutage, failures.length], [86_400, 1000, 9]);
        const [{ sent, failed }] = timeline.series;
        assert.deepEqual([timeline.width, sent.length, sent[0], failed.indexOf(1)], [256_000, 338, 256, 19]);
    });

    it("gives the verdict and the report of one that holds every sample", async () => {
        const second = fc.nat(SECONDS);
        const trouble = fc.record({
            from: second,
            length: fc.integer({ min: 1, max: 12 }),
            change: fc.constantFrom({ ok: false }, { ok: false, judged: false }, { judged: false }),
            late: fc.constantFrom(2, 14_000),
        });
        const found = fc.property(fc.array(trouble, { minLength: 8 }), fc.array(second), (troubles, overs) => {
            const samples = Array.from({ length: SECONDS }, (_, at) => {
                const { change, late = 2 } =
                    troubles.find(({ from, length }) => at >= from && at < from + length) ?? {};
                return sample({ planned: at * 1000, end: at * 1000 + late, channel: at % 3, ...change });
            }).toSorted((left, right) => left.end - right.end);
            const outages = overs.flatMap((over, pod) => {
                const event = { namespace: "shop", owner: "StatefulSet/db", host: "w1", pod: `${pod}` };
                return [
                    { ...event, outage: "expected", time: over * 1000 - 4000 },
                    { ...event, outage: "over", time: over * 1000 },
                ];
            });
            const events = { phases: [], lanes: [], outages, unreadableLines: 0 };
            const [pruned, whole] = [5000, Infinity].map((timeout) => {
                const tally = tallyOf(samples, targets, 0, timeout);
                const run = measurement(samples, { targets, tally, events, end: SECONDS * 1000 });
                return [exceededSoFar({ ...run, ...events }, BUDGET), probeReport(run, BUDGET)];
            });
            assert.deepEqual(pruned, whole);
        });
        await fc.assert(found, { numRuns: 40, seed: 1 });
    });
});

describe("the phases near each failure", () => {
    it("give the same suspects as all phases", async () => {
        const spans = fc
            .array(fc.tuple(fc.nat(100), fc.nat(20)))
            .map((all) => all.map(([at, length]) => ({ start: at * 1000, end: (at + length) * 1000 })))
            .map((all) => all.toSorted((left, right) => left.start - right.start));
        const same = fc.property(spans, spans, (running, failing) => {
            const phases = running.map((span, index) => ({ ...span, host: "w1", phase: `${index}` }));
            const failures = failing.map(({ start, end }) => ({ planned: start, end }));
            const expected = failures.map((failure) => suspectPhases(failure, phases));
            assert.deepEqual(failures.map(suspectFinder(phases)), expected);
        });
        await fc.assert(same, { seed: 1 });
    });
});
