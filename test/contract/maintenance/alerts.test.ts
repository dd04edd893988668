import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { parse, stringify } from "yaml";
import { querySucceeded } from "../../../maintenance/checks/facts/queryResult";
import { statusMetrics } from "../../../maintenance/report/statusMetrics";
import { statusReport } from "../../../maintenance/report/statusReport";
import { NOW, observation } from "../../fakes/sampleFacts";
import { missingForLab } from "../../runner/steps";
import { promtool } from "./promtool";

const RULES = path.join(__dirname, "../../../examples/alerts.yaml");
const healthy = statusReport(observation());
const down = { answered: false, why: "no response" };

/** By name: a report that stays the same for its `minutes` (70 by default), and the alerts that fire then. */
const CASES = {
    "a healthy cluster": [healthy, []],
    "no metrics": [undefined, ["QuorateStatusMissing"]],
    "a collector that has stopped": [{ ...healthy, isStale: true }, ["QuorateStatusStale"]],
    "one unhealthy etcd member": [withEtcd(1), []],
    "two unhealthy etcd members": [withEtcd(2), ["QuorateEtcdQuorumLost"]],
    "an endpoint that is not ready": [
        { ...healthy, apiServers: healthy.apiServers.map((row) => ({ ...row, ready: row.via !== "endpoint" })) },
        ["QuorateApiDown"],
    ],
    "no DNS": [
        statusReport(observation(() => ({ dnsFailures: { cp1: querySucceeded("no address") } }))),
        ["QuorateDnsDown", "QuorateProblem"],
    ],
    "an unreachable host": [
        statusReport(observation(({ units }) => ({ units: { ...units, w1: down } }))),
        ["QuorateHostUnreachable", "QuorateProblem"],
    ],
    "a certificate with 13 days left": [
        { ...healthy, certificates: [{ host: "w1", notAfter: new Date(+NOW + 13 * 86_400_000).toISOString() }] },
        ["QuorateCertificateExpiring"],
    ],
    "a reboot that has just become due": [{ ...healthy, rebootRequired: { w1: true } }, []],
    "a reboot that has been due for nine days": [
        { ...healthy, rebootRequired: { w1: true, w2: false }, minutes: 9 * 24 * 60 },
        ["QuorateRebootOverdue"],
    ],
    "a host that was just drained": [{ ...healthy, drained: [{ host: "w1", since: hoursAgo(0) }] }, []],
    "a dead host that is not back": [
        { ...healthy, drained: [{ host: "w1", since: hoursAgo(1), fence: "starting" }] },
        ["QuorateHostFenced"],
    ],
    "a forgotten drain": [{ ...healthy, drained: [{ host: "w1", since: hoursAgo(24) }] }, ["QuorateHostDrained"]],
    "a schedule that was just refused": [withSchedule({ blockedSince: hoursAgo(0) }), []],
    "a schedule that has been refused for a day": [
        withSchedule({ blockedSince: hoursAgo(24) }),
        ["QuorateScheduleBlocked"],
    ],
    "a failed unattended run": [withSchedule({}, { runId: "1", reason: "w1 failed" }), ["QuorateScheduleBlocked"]],
    "a timer that has stopped": [withSchedule({ seenAt: hoursAgo(6) }), ["QuorateTimerStopped"]],
};

function hoursAgo(hours) {
    return new Date(+NOW - hours * 3_600_000).toISOString();
}

function withSchedule(change, fault = null) {
    const schedules = [{ name: "upgrade", seenAt: hoursAgo(0), blockedSince: null, ...change }];
    return { ...healthy, unattended: { pause: null, fault, schedules } };
}

function withEtcd(unhealthy) {
    return { ...healthy, etcd: healthy.etcd.map((row, index) => ({ ...row, healthy: index >= unhealthy })) };
}

/** promtool's clock starts in 1970, so timestamps are moved there. */
function seriesOf(report) {
    return [...(report ? statusMetrics(report) : "").matchAll(/^(quorate_\S+) (\S+)$/gm)].map(([, series, text]) => {
        const value = Number(text) - (series.includes("_timestamp_") ? +NOW / 1000 : 0);
        return {
            series,
            values: `${value}+${series.startsWith("quorate_status_") && !report.isStale ? 60 : 0}x${report.minutes ?? 70}`,
        };
    });
}

describe("the metrics and alerting rules, with promtool", function () {
    this.timeout(300_000);
    let program, directory;
    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        program = await promtool();
        directory = mkdtempSync(path.join(os.tmpdir(), "quorate-alerts-"));
    });
    after(() => directory && rmSync(directory, { recursive: true }));

    function succeeds(words, input = "") {
        const { status, stdout, stderr } = spawnSync(program[0], [...program.slice(1), ...words], { input });
        assert.equal(status, 0, `${stdout}${stderr}`);
    }

    it("are valid", () => {
        succeeds(["check", "metrics"], statusMetrics({ ...healthy, cluster: 'a"\\\nb' }));
        succeeds(["check", "rules", RULES]);
    });

    it("have a case for every alert", () => {
        const alerts = parse(readFileSync(RULES, "utf8")).groups[0].rules.map(({ alert }) => alert);
        assert.deepEqual(new Set(Object.values(CASES).flatMap(([, firing]) => firing)), new Set(alerts));
    });

    for (const [name, [report, firing]] of Object.entries(CASES)) {
        it(`fire ${firing.join(" and ") || "nothing"} for ${name}`, () => {
            const query = {
                expr: 'group by (alertname) (ALERTS{alertstate="firing"})',
                eval_time: `${report?.minutes ?? 70}m`,
                exp_samples: firing.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
            };
            const tests = [{ interval: "1m", input_series: seriesOf(report), promql_expr_test: [query] }];
            writeFileSync(
                path.join(directory, "test.yaml"),
                stringify({ rule_files: [RULES], evaluation_interval: report?.minutes ? "1h" : "1m", tests }),
            );
            succeeds(["test", "rules", path.join(directory, "test.yaml")]);
        });
    }
});
