import assert from "node:assert/strict";
import fc from "fast-check";
import { Duration } from "../../../../model/duration";
import { probeReport } from "../../../../maintenance/probe/probeReport";
import { probeReportSchema } from "../../../../maintenance/probe/reportShape";
import { BACKEND, every, INGRESS, measurement, sample } from "./probeSamples";

const BUDGET = { failed: 0, outage: undefined, minRate: 0.98, maxStall: Duration.milliseconds(500) };

describe("the probe's report", () => {
    it("of a good run is within budget", () => {
        const report = probeReport(measurement(every(100)), BUDGET);
        assert.equal(report.verdict, "within budget");
        assert.deepEqual([report.invalid, report.exceeded, report.failures], [[], [], []]);
        assert.deepEqual(
            report.targets.map(({ planned, sent, ok, failed, achievedRate }) => [
                planned,
                sent,
                ok,
                failed,
                achievedRate,
            ]),
            [[100, 100, 100, 0, 10]],
        );
    });

    it("matches its schema", () => {
        const events = {
            phases: [{ time: 100, host: "w1", phase: "drain", state: "started" as const }],
            lanes: [{ time: 100, lane: "node" as const, subject: "w1", value: "Ready" }],
            unreadableLines: 1,
        };
        const run = measurement(
            every(100, (planned) => ({ ok: planned < 5000 })),
            {
                events,
                watch: { opened: 2, gaps: [{ at: 1, milliseconds: 2 }] },
                stalls: [{ at: 1, milliseconds: 600 }],
            },
        );
        const report = probeReport(run, BUDGET);
        assert.deepEqual(probeReportSchema.parse(JSON.parse(JSON.stringify(report))), report);
    });

    it("excludes events that finished before the measurement", () => {
        const event = { host: "w1", phase: "drain" };
        const phases = [
            { ...event, time: 100, state: "started" as const },
            { ...event, time: 200, state: "finished" as const },
        ];
        const lane = { lane: "node" as const, subject: "w1" };
        const lanes = [
            { ...lane, time: 100, value: "Ready" },
            { ...lane, time: 200, value: "cordoned" },
        ];
        const run = measurement(every(100), { start: 1000, events: { phases, lanes, unreadableLines: 0 } });
        const report = probeReport(run, BUDGET);
        assert.deepEqual([report.phases, report.lanes.map(({ value }) => value)], [[], ["cordoned"]]);
    });

    it("joins each failure with its phase", () => {
        const events = {
            phases: [{ time: 4000, host: "cp2", phase: "reboot", state: "started" as const }],
            lanes: [],
            unreadableLines: 0,
        };
        const { failures } = probeReport(
            measurement(
                every(100, (planned) => ({ ok: planned !== 5000 })),
                { events },
            ),
            BUDGET,
        );
        assert.deepEqual(
            failures.map(({ planned, phases }) => [planned, phases]),
            [[5000, [{ host: "cp2", phase: "reboot", relation: "during", milliseconds: 1000 }]]],
        );
    });

    it("is over budget with one failure more than allowed", () => {
        const run = measurement(every(100, (planned) => ({ ok: planned !== 5000 && planned !== 7000 })));
        assert.equal(probeReport(run, { ...BUDGET, failed: 2 }).verdict, "within budget");
        const report = probeReport(run, { ...BUDGET, failed: 1 });
        assert.equal(report.verdict, "over budget");
        assert.deepEqual(report.exceeded, ["2 failed requests; the error budget is 1"]);
    });

    it("is over budget when an outage was too long, even if the failures were few enough", () => {
        const run = measurement(every(100, (planned) => ({ ok: planned < 5000 || planned >= 5300 })));
        const budget = { ...BUDGET, failed: 10, outage: Duration.milliseconds(200) };
        assert.deepEqual(probeReport(run, budget).exceeded, [
            "outage of 300 ms at ingress/new; the error budget is 200ms",
        ]);
    });

    it("does not count directly probed servers", () => {
        const failing = every(100, () => ({ target: BACKEND.name, ok: false }));
        const report = probeReport(measurement([...every(100), ...failing], { targets: [INGRESS, BACKEND] }), BUDGET);
        assert.equal(report.verdict, "within budget");
        assert.equal(report.failures.length, 100);
        assert.ok(report.failures.every(({ counted }) => !counted));
        assert.equal(
            report.timeline.series.flatMap(({ failed }) => failed).reduce((sum, count) => sum + count, 0),
            0,
        );
    });

    it("measures latency from the planned time, so that a late prober makes its figures worse, not better", () => {
        const late = every(100, (planned) => ({ start: planned + 300, end: planned + 310 }));
        const { targets, sendLag } = probeReport(measurement(late), BUDGET);
        assert.equal(targets[0]?.latency.p50, 310);
        assert.deepEqual(sendLag, { p99: 300, max: 300 });
    });

    it("keeps every sample in its timeline", async () => {
        await fc.assert(
            fc.property(fc.array(fc.tuple(fc.nat(9999), fc.boolean())), (list) => {
                const samples = list.map(([planned, ok]) => sample({ planned, ok }));
                const { timeline, targets } = probeReport(measurement(samples), BUDGET);
                const total = (counts: readonly number[] = []) => counts.reduce((sum, count) => sum + count, 0);
                assert.equal(total(timeline.series[0]?.sent), samples.length);
                assert.equal(total(timeline.series[0]?.failed), targets[0]?.failed);
            }),
        );
    });
});

describe("a run is inconclusive, whatever it found,", () => {
    const invalid = (change: Parameters<typeof measurement>[1], samples = every(100)) => {
        const report = probeReport(measurement(samples, change), BUDGET);
        assert.equal(report.verdict, "inconclusive");
        return report.invalid.join("\n");
    };

    it("if the prober stalled long enough to miss a long outage", () => {
        assert.match(
            invalid({ stalls: [{ at: 100, milliseconds: 3600_000 }] }),
            /stalled for 3600s, during which nothing was measured; expected at most 3s: /,
        );
    });

    it("but not for the short stalls of a busy machine", () => {
        const report = probeReport(measurement(every(100), { stalls: [{ at: 1, milliseconds: 2200 }] }), BUDGET);
        assert.equal(report.verdict, "within budget");
    });

    it("if a request exceeded the in-flight limit", () => {
        const dispatch = new Map([[INGRESS.name, { planned: 101, crowded: 1, missed: 0 }]]);
        assert.match(invalid({ dispatch }), /1 requests? could not be sent/);
    });

    it("if too small a share is conclusive", () => {
        const dispatch = new Map([[INGRESS.name, { planned: 150, crowded: 0, missed: 50 }]]);
        assert.match(invalid({ dispatch }), /only 100 of 150 planned requests to ingress\/new/);
    });

    it("if a target was never probed", () => assert.match(invalid({}, []), /nothing was measured at ingress\/new/));

    it("when too many requests failed on the prober's own machine", () => {
        const local = { ok: false, judged: false, error: "local", detail: "connect EADDRNOTAVAIL" } as const;
        const samples = every(100, (planned) => (planned < 300 ? local : {}));
        assert.match(
            invalid({}, samples),
            /only 97 of 100 .*: fix the prober's machine \(connect EADDRNOTAVAIL\), or lower the rates/,
        );
    });
});

describe("an API that acknowledges no write", () => {
    const target = { connection: "new", channels: 1, rate: 1, counted: true } as const;
    const WRITE = { ...target, name: "api-write/new", kind: "api-write" } as const;
    const WATCH = { ...target, name: "api-watch", kind: "api-watch" } as const;

    it("is over budget, although the watch had nothing to wait for", () => {
        const failed = every(100, () => ({ target: WRITE.name, kind: WRITE.kind, ok: false }));
        const report = probeReport(measurement(failed, { targets: [WRITE, WATCH] }), BUDGET);
        assert.deepEqual([report.verdict, report.invalid], ["over budget", []]);
    });
});

describe("an inconclusive request", () => {
    const late = { ok: true, judged: false, end: 9000 } as const;
    const report = probeReport(measurement(every(100, (planned) => (planned === 500 ? late : {}))), BUDGET);

    it("counts as neither success nor failure, and does not affect the latencies", () => {
        const [target] = report.targets;
        assert.deepEqual([target?.ok, target?.failed, target?.notJudged, target?.latency.max], [99, 0, 1, 2]);
        assert.deepEqual([report.verdict, report.failures], ["within budget", []]);
    });

    it("is not a failure of the cluster if the prober's machine was at fault", () => {
        const local = { ok: false, judged: false, error: "names" } as const;
        const run = measurement(every(100, (planned) => (planned === 500 ? local : {})));
        assert.deepEqual(probeReport(run, BUDGET).targets[0]?.failed, 0);
    });
});

describe("the status codes", () => {
    it("include each status and failure class, the most frequent first", () => {
        const outcomes = [
            { ok: false, error: "status", status: 308 },
            { ok: false, error: "timeout", status: null },
            { ok: false, error: "status", status: 308 },
        ] as const;
        const run = measurement(every(100, (planned) => outcomes[planned / 100] ?? {}));
        assert.deepEqual(probeReport(run, BUDGET).targets[0]?.answers, [
            { answer: "200", count: 97 },
            { answer: "308", count: 2 },
            { answer: "timeout", count: 1 },
        ]);
    });
});
