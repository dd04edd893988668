import assert from "node:assert/strict";
import { type Figures, type RunMeasurement, figures } from "../../../bench/reboot/figures";
import { renderReport } from "../../../bench/reboot/report";
import { METRICS, restOf, runsOf, spreadOf } from "../../../bench/reboot/results";
import { probeReport } from "../../../maintenance/probe/probeReport";
import { Duration } from "../../../model/duration";
import { BACKEND, INGRESS, every, measurement } from "../maintenance/probe/probeSamples";

const BUDGET = { failed: 0, outage: undefined, minRate: 0.98, maxStall: Duration.milliseconds(500) };
const phase = (host: string, name: string, start: number, end: number) =>
    [
        { time: start, host, phase: name, state: "started" },
        { time: end, host, phase: name, state: "finished" },
    ] as const;

/** One target of ten requests a second for 10 s; those planned at these times fail. */
function measured(failing: readonly number[], extra: Partial<RunMeasurement> = {}): RunMeasurement {
    const run = measurement(every(100, (planned) => ({ ok: !failing.includes(planned) })));
    return {
        report: probeReport(run, BUDGET),
        ordinary: probeReport(measurement(every(100, () => ({ ok: true }))), BUDGET),
        phases: [
            ...phase("w1", "gate", 0, 1000),
            ...phase("w1", "reboot", 1000, 5000),
            ...phase("lb1", "reboot", 6000, 8000),
        ],
        window: { start: 0, end: 10_000 },
        pods: { created: 7, byNode: [2, 2, 1], fewestReady: 5 },
        balancers: ["lb1", "lb2"],
        ...extra,
    };
}

describe("the figures of a method", () => {
    it("count failed requests of both loops, the longest outage and the time", () => {
        const found = figures(measured([3000, 3100, 7000]));
        assert.deepEqual(found.ingress, { failed: 3, sent: 100 });
        assert.deepEqual(found.api, { failed: 0, sent: 0 });
        assert.ok(found.closedLoop.sent > 0 && found.closedLoop.sent <= 11);
        assert.equal(found.longestOutage, 0.2);
        assert.deepEqual([found.time.wall, found.time.needed], [10, 6]);
        assert.equal(found.podsMovedTwice, 1);
        assert.deepEqual(found.invalid, []);
    });

    it("count each application separately", () => {
        const found = figures(measured([3000], { ordinary: measured([4000, 4100, 4200]).report }));
        assert.deepEqual([found.ingress.failed, found.ordinary.failed, found.longestOutage], [1, 3, 0.3]);
    });

    it("leave out uncounted targets", () => {
        const run = measurement(
            every(100, () => ({ ok: false, target: BACKEND.name })),
            { targets: [INGRESS, BACKEND] },
        );
        const found = figures({ ...measured([]), report: probeReport(run, BUDGET) });
        assert.equal(found.ingress.failed, 0);
        assert.equal(found.withoutBalancers?.ingressFailed, 0);
    });

    it("without the load balancers cover only the time until the first load balancer reboots", () => {
        const { withoutBalancers } = figures(measured([3000, 7000]));
        assert.equal(withoutBalancers?.ingressFailed, 1);
        assert.deepEqual([withoutBalancers.time.wall, withoutBalancers.time.needed], [6, 4]);
    });

    it("omit that subtotal if no load balancer was rebooted", () => {
        const found = figures(measured([], { phases: phase("w1", "reboot", 0, 1000) }));
        assert.ok(!("withoutBalancers" in found));
    });
});

describe("the results of the reboot bench", () => {
    const base = figures(measured([3000]));
    const figuresWithFailures = (count: number): Figures => ({ ...base, ingress: { failed: count, sent: 100 } });
    const metric = METRICS[0]!;

    it("have a spread over the rounds", () => {
        const rounds = [{ a: figuresWithFailures(7) }, { a: figuresWithFailures(9) }, { a: figuresWithFailures(20) }];
        assert.deepEqual(spreadOf(metric, runsOf(rounds, "a")), { median: 9, min: 7, max: 20 });
        assert.equal(spreadOf(metric, []), undefined);
    });

    it("break the overhead down by cause, with 0 for a cause that a round lacks", () => {
        const other = { ...base, time: { ...base.time, rest: [{ phase: "gate", seconds: 3 }] } };
        const rest = restOf([base, other]);
        assert.deepEqual(
            rest.find(({ phase: name }) => name === "gate"),
            { phase: "gate", seconds: 2 },
        );
        assert.equal(rest[0]?.phase, "gate");
    });
});

describe("the report of the reboot bench", () => {
    const base = figures(measured([3000]));
    const pause = Duration.seconds(10);
    const { withoutBalancers: _, ...byHand } = base;
    const row = (text: string, title: string): string[] =>
        (text.split("\n").find((line) => line.startsWith(`│ ${title}`)) ?? "").split("│").map((cell) => cell.trim());

    it("has a column for each measured method", () => {
        const text = renderReport([{ a: byHand, d: { ...base, ingress: { failed: 0, sent: 50 } } }], { pause });
        assert.deepEqual(row(text, "requests to web failed").slice(1, -1), ["requests to web failed", "1", "0"]);
        assert.match(text, /\(a\) the article's loop/);
        assert.doesNotMatch(text, /\(b\) .*│/);
    });

    it("shows the time for restoring the spread", () => {
        const phases = [...phase("w1", "reboot", 0, 5000), ...phase("cluster", "restore-spread", 6000, 9500)];
        const text = renderReport([{ a: byHand, d: figures(measured([], { phases })) }], { pause });
        assert.deepEqual(row(text, "  restoring the spread").slice(2, -1), ["0.0", "3.5"]);
    });

    it("shows median and spread over several rounds", () => {
        const runs = [1, 2, 9].map((count) => ({ a: { ...byHand, ingress: { failed: count, sent: 100 } } }));
        assert.equal(row(renderReport(runs, { pause }), "requests to web failed")[2], "2 (1 to 9)");
    });

    it("explains how the methods differ", () => {
        const text = renderReport([{ a: byHand, d: base }], { pause });
        assert.match(text, /reboot the 6 Kubernetes nodes.*\(d\) reboots all 8 hosts/);
        assert.match(text, /10s of pause between hosts, the article's is 300s/);
        assert.match(text, /\(d\) without the load balancers' turns/);
    });

    it("evaluates quorate's ratio and explains the overhead", () => {
        const text = renderReport([{ d: base }], { pause });
        assert.match(text, /overhead ratio 1\.67, target at most 1\.15: missed/);
        assert.deepEqual(row(text, "gate").slice(1, -1), ["gate", "1.0"]);
        const met = { ...base, time: { ...base.time, ratio: 1.1 } };
        assert.match(renderReport([{ d: met }], { pause }), /overhead ratio 1\.10, target at most 1\.15: met/);
    });

    it("names the inconclusive runs", () => {
        const text = renderReport([{ a: byHand }, { a: { ...byHand, invalid: ["the prober stood still"] } }], {
            pause,
        });
        assert.match(text, /round 2, \(a\) proves nothing: the prober stood still/);
    });
});

describe("the report of a stateful profile", () => {
    const run = (end: number, switchovers: number): Figures => ({
        ...figures(measured([], { window: { start: 0, end } })),
        stateful: {
            acknowledged: 50,
            lost: 0,
            longestPause: 4.25,
            switchovers,
            failovers: 0,
            metallb: { sent: 99, failed: 7 },
        },
    });

    it("compares quorate with the loop on the same hosts", () => {
        const settings = { pause: Duration.seconds(10), hosts: ["w1", "w2"] };
        const report = renderReport([{ c: run(10_000, 3), d: run(12_000, 2) }], settings);
        assert.match(report, /longest pause of writes \(s\)\W+4\.3\W+4\.3/);
        assert.match(report, /MetalLB requests failed\W+7\W+7/);
        assert.match(report, /Every way reboots w1, w2\./);
        assert.match(report, /no more switchovers than \(c\): met/);
        assert.match(report, /1\.20 times the wall time of \(c\), target at most 1\.1: missed/);
    });
});
