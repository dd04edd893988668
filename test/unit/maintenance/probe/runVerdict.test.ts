import assert from "node:assert/strict";
import { probeReport } from "../../../../maintenance/probe/probeReport";
import { availabilityPage } from "../../../../maintenance/report/availabilityPage";
import { availabilityTable } from "../../../../maintenance/report/availabilityTable";
import { noColours } from "../../../../maintenance/report/paint";
import { runVerdict } from "../../../../maintenance/report/runVerdict";
import { Duration } from "../../../../model/duration";
import { every, measurement } from "./probeSamples";

const BUDGET = { failed: 0, outage: undefined, minRate: 0.98, maxStall: Duration.milliseconds(500) };
const GOOD = probeReport(measurement(every(100)), BUDGET);
const GET = GOOD.targets[0];
const API = { ...GET, name: "api-read/new", kind: "api-read", ok: 7 };
const DIRECT = { ...GET, name: "backend/w1", counted: false, failed: 9 };

describe("the verdict of a run", () => {
    it("counts the application and the API separately, without servers that are probed directly", () => {
        const targets = [GET, { ...GET, name: "ingress/post-new" }, API, DIRECT];
        assert.deepEqual(runVerdict({ ...GOOD, targets }).split("\n"), [
            "Application: 0 of 200 requests failed (GET, POST over HTTP/1.1)",
            "Kubernetes API: 0 of 7 requests failed (reads, writes, a watch)",
            "Measured the application and the API for 10 s: within budget",
        ]);
    });

    it("names the phase of the first failure", () => {
        const phases = [{ time: 3500, host: "w2", phase: "reboot", state: "started" }];
        const samples = every(100, (planned) => ({ ok: planned !== 4000 }));
        const text = runVerdict(probeReport(measurement(samples, { events: { phases, lanes: [] } }), BUDGET));
        assert.match(text, /^Application: 1 of 100 .*the first during reboot on w2; longest outage \d+ ms\n/);
        assert.match(text, /Kubernetes API: not measured\n.*: over budget \(.*error budget is 0\)$/);
    });

    it("names the error budget that allowed failed requests, as do the table and the page", () => {
        const samples = every(100, (planned) => ({ ok: planned !== 4000 }));
        const report = probeReport(measurement(samples), { ...BUDGET, failed: 5 });
        for (const text of [runVerdict(report), availabilityTable(report, noColours), availabilityPage(report)])
            assert.match(text, /within budget \(up to 5 may fail\)/);
    });

    it("keeps to three lines when it is inconclusive for many reasons", () => {
        const targets = [{ ...GET, notJudged: 30 }, API];
        const text = runVerdict({ ...GOOD, targets, verdict: "inconclusive", invalid: ["a", "b", "c"] });
        assert.match(text, /^.*30 more inconclusive\n.*\n.*: inconclusive \(a; 2 more in the report\)$/);
    });

    it("reports that only the API was measured, as do the table and the page", () => {
        const report = { ...GOOD, targets: [API], unmeasured: ["Service shop/web (HTTP 503)"] };
        assert.match(
            runVerdict(report),
            /^Applications: no request was sent.*\n {2}not measured: Service shop\/web \(HTTP 503\)\n/,
        );
        for (const text of [runVerdict(report), availabilityTable(report, noColours), availabilityPage(report)]) {
            assert.match(text, /applications not measured; the API is within budget/);
            assert.doesNotMatch(text, /: within budget|verdict good/);
        }
    });

    it("lists the outages that exceed the budget, then the longest, and counts the rest", () => {
        const over = Array.from({ length: 12 }, (_, index) => ({
            service: `a/db${index}`,
            cause: "announced",
            host: "w1",
            milliseconds: 1000 * (index + 1),
            state: "over",
        }));
        const outages = [...over, { ...over[0], service: "a/slow", host: "w2", state: "overdue" }];
        const services = { watched: 40, outages, gaps: [{ at: 0, milliseconds: 12_000 }] };
        const lines = runVerdict({ ...GOOD, services }).split("\n");
        assert.deepEqual(lines.slice(1, 4), [
            "Services: 40 watched; 13 lost their last ready pod",
            "  a/slow is still down after 1 s (announced, on w2)",
            "  a/db11 was down for 12 s (announced, on w1)",
        ]);
        assert.deepEqual(lines.slice(12, 14), ["  3 more in report.json", "  not watched for 12 s, in 1 gap"]);
        assert.match(lines.at(-1), /application and 40 Services .*within budget, apart from the announced downtime$/);
        assert.match(availabilityPage({ ...GOOD, services }), /a\/slow is still down/);
    });

    it("has details in standard terms", () => {
        const table = availabilityTable({ ...GOOD, targets: [GET, DIRECT] }, noColours);
        assert.match(table, /inconclusive +status codes\n[^]*backend\/w1 \*[^]*\n\* .*error budget/);
    });
});
