import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gateBlockers } from "../../../maintenance/adapters/gates/gateBlockers";
import { systemClock } from "../../../maintenance/base/clock";
import { Duration } from "../../../model/duration";
import { startApiServer } from "../../fakes/apiServer";
import { sampleInventory } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { missingForLab } from "../../runner/steps";
import { simDrill } from "../../unit/maintenance/actions/drill/simDrill";
import { runGated } from "../../unit/maintenance/engine/simulation/gatedCluster";
import { Monitoring, monitoringPrograms } from "./monitoring";
import { serviceProxy } from "./serviceProxy";

const TIMEOUT = Duration.seconds(20);

/** Reboots a simulated host, with a real health gate. */
const reboot = (gate, api = undefined, timeout = TIMEOUT) => runGated(gate, gateBlockers(api, systemClock, timeout));

async function assertBlocked(run: ReturnType<typeof reboot>, reason: RegExp) {
    const { code, rebooted, text } = await run;
    assert.deepEqual([code, rebooted], [4, []], text);
    assert.match(text, reason);
}

async function assertPasses(run: ReturnType<typeof reboot>) {
    const { code, rebooted, text } = await run;
    assert.deepEqual([code, rebooted], [0, ["w1"]], text);
}

describe("gates with the real Prometheus and Alertmanager", function () {
    this.timeout(10 * 60_000);
    let servers: Monitoring;
    const promql = (query) => reboot({ prometheus: { url: servers.urls.prometheus, query } });
    const alerts = (...matchers) => reboot({ alertmanager: { url: `${servers.urls.alertmanager}/`, matchers } });

    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        servers = new Monitoring(await monitoringPrograms());
        await servers.start({
            DiskFull: { severity: "critical", team: "a & b" },
            Inhibited: { severity: "info" },
            Watchdog: {},
            InfoInhibitor: {},
            QuorateRebootOverdue: {},
        });
    });
    after(() => servers?.stop());

    it("block while a query returns a series, except for the alerts that never block", async () => {
        await assertBlocked(
            promql('ALERTS{alertstate="firing"}'),
            /gate own is blocked by alert DiskFull, alert Inhibited:/,
        );
        await assertBlocked(promql('0 + sum by (team) (ALERTS{team="a & b"})'), /by series \{team="a & b"\}:/);
        await assertPasses(promql('ALERTS{severity=""}'));
    });

    it("block with a query, matcher or URL that cannot be evaluated", async () => {
        await assertBlocked(promql("rat(up[1m])"), /cannot be evaluated \(HTTP 400: .*unknown function/);
        await assertBlocked(promql("1"), /returns a scalar/);
        await assertBlocked(alerts('team=~"("'), /HTTP 400/);
        await assertBlocked(reboot({ alertmanager: { url: servers.urls.prometheus } }), /HTTP 404/);
    });

    it("block for an alert that matches and is not inhibited, until it is silenced", async () => {
        await assertBlocked(alerts(), /gate own is blocked by alert DiskFull:/);
        await assertBlocked(alerts("severity =~ warning|critical", 'team="a & b"'), /DiskFull/);
        await assertPasses(alerts("team=c", "severity=critical"));
        await servers.silence("DiskFull");
        await assertPasses(alerts());
    });

    it("wait for an Alertmanager that has restarted during the run to receive its alerts", async () => {
        let now = new Date(0);
        const blockers = gateBlockers(undefined, { ...systemClock, now: () => now }, TIMEOUT);
        const gate = { alertmanager: { url: servers.urls.alertmanager, matchers: ["team=c"] } };
        await assert.rejects(blockers(gate), /has restarted/);
        now = new Date(Date.now() + 120_000);
        assert.deepEqual(await blockers(gate), []);
    });

    it("list the alert that a drill has caused, and fail the drill if no rule fires", async () => {
        const runDrill = async (...alerts) => {
            const healthChecks = [{ name: "alerts", alertmanager: { url: servers.urls.alertmanager } }];
            const { drill, results, faults, ports } = simDrill({
                ...sampleInventory(),
                allowDrills: true,
                healthChecks,
            });
            ports.health.blockers = gateBlockers(undefined, systemClock, TIMEOUT);
            faults.inject = () => servers.fire(alerts);
            await drill(["cpu-pressure"], { requireAlert: Duration.seconds(20) });
            return results()[0];
        };
        const caused = await runDrill({ alertname: "HighCpu" }, { alertname: "Minor", severity: "info" });
        assert.deepEqual([caused.verdict, caused.alerts], ["passed", ["HighCpu"]]);
        const missing = await runDrill();
        assert.deepEqual([missing.verdict, missing.alerts], ["failed", []]);
        assert.match(missing.reasons.join(), /^no new alert fired within 20s/);
    });

    it("block while Prometheus is stopped", async () => {
        await assertPasses(promql("up == 0"));
        await servers.stopPrometheus();
        await assertBlocked(promql("up == 0"), /gate own cannot be evaluated \(connect ECONNREFUSED/);
    });
});

describe("gates on a Service with two real replicas, of which one has just restarted", function () {
    this.timeout(10 * 60_000);
    const service = "monitoring/main:80";
    const GATES = {
        prometheus: { prometheus: { service, query: 'ALERTS{alertstate="firing", severity="critical"}' } },
        alertmanager: { alertmanager: { service } },
    };
    const DOWN = "http://127.0.0.1:1";
    let servers, fresh;
    const rebootViaService = async (replicas, gate = GATES.prometheus) => {
        const proxy = await serviceProxy(replicas);
        return reboot(gate, proxy.api).finally(proxy.close);
    };

    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        servers = new Monitoring(await monitoringPrograms());
        await servers.start({ DiskFull: { severity: "critical" } });
        fresh = await servers.startReplicas("DiskFull");
    });
    after(() => servers?.stop());

    for (const [kind, gate] of Object.entries(GATES))
        it(`block while either ${kind} has the alert, and name it once`, async () => {
            const [old, restarted] = [{ url: servers.urls[kind] }, { url: fresh[kind] }];
            await assertPasses(rebootViaService([restarted], gate));
            for (const replicas of [
                [restarted, old],
                [old, restarted],
                [old, old],
            ])
                await assertBlocked(rebootViaService(replicas, gate), /gate own is blocked by alert DiskFull:/);
        });

    it("block while a ready replica does not respond", () =>
        assertBlocked(
            rebootViaService([{ url: fresh.prometheus }, { url: DOWN }]),
            /cannot be evaluated \(pod main-1: .*503/,
        ));

    it("skip a replica that is not ready, even if the Service publishes it", async () => {
        for (const conditions of [{ ready: false }, { ready: true, serving: false }, { terminating: true }])
            await assertPasses(rebootViaService([{ url: DOWN, conditions }, { url: fresh.prometheus }]));
    });

    it("block if no replica is ready", () => {
        const down = { url: DOWN, conditions: { ready: false } };
        return assertBlocked(rebootViaService([down, down]), /no endpoints available/);
    });
});

describe("gates behind a proxy", function () {
    this.timeout(120_000);
    const EMPTY = { status: "success", data: { resultType: "vector", result: [] } };
    let ca, server, directory;
    const file = (name, text) => (writeFileSync(join(directory, name), text), join(directory, name));
    const gateAt = (path, keys = {}) => ({
        prometheus: { url: server.url + path, query: "up", caFile: file("ca", ca.pem), ...keys },
    });

    before(async () => {
        directory = mkdtempSync(join(tmpdir(), "quorate-gates-"));
        ca = testCa();
        server = await startApiServer(ca, {
            "/api/v1/query": { body: EMPTY },
            "/partial/api/v1/query": { body: { ...EMPTY, warnings: ["a store is down"] } },
            "/victoria/api/v1/query": { body: { ...EMPTY, isPartial: true } },
            "/login/api/v1/query": { body: "<html>hunter2" },
            "/echo/api/v1/query": { status: 400, body: "rejected hunter2" },
            "/denied/api/v1/query": { status: 401, body: "rejected hunter2" },
        });
    });
    after(async () => {
        await server.close();
        rmSync(directory, { recursive: true });
    });

    for (const [key, content, header] of [
        ["bearerTokenFile", "hunter2", "Bearer hunter2"],
        ["basicAuthFile", "ann:hunter2", `Basic ${btoa("ann:hunter2")}`],
    ])
        it(`send the content of ${key}, and neither print nor store it`, async () => {
            for (const path of ["", "/login", "/echo", "/denied"]) {
                const { code, text } = await reboot(gateAt(path, { [key]: file(key, `${content}\r\n`) }));
                assert.deepEqual([code, server.authorizations.at(-1)], [path === "" ? 0 : 4, header], text);
                assert.doesNotMatch(text, new RegExp(`hunter2|${header}`));
            }
        });

    it("block without their token, a trusted certificate, or a complete response", async () => {
        await assertBlocked(
            reboot(gateAt("", { bearerTokenFile: join(directory, "absent") })),
            /absent.*cannot be read/,
        );
        await assertBlocked(reboot(gateAt("", { caFile: undefined })), /cannot be evaluated .*certificate/);
        await assertBlocked(reboot(gateAt("/partial")), /may be incomplete: a store is down/);
        await assertBlocked(reboot(gateAt("/victoria")), /may be incomplete: .*partial/);
        await assertBlocked(reboot(gateAt("/hanging"), undefined, Duration.milliseconds(200)), /no response within/);
    });

    for (const [count, targets] of [
        [1, ["services/https:main:web"]],
        [2, ["pods/https:main-0:9090", "pods/https:main-1:9090"]],
    ])
        it(`reach ${targets.join(" and ")} through the API server`, async () => {
            const proxy = await serviceProxy(Array(count).fill({ url: `data:,${JSON.stringify(EMPTY)}#` }));
            const gate = { prometheus: { service: "monitoring/https:main:web/prefix", query: "up + 1" } };
            await assertPasses(reboot(gate, proxy.api).finally(proxy.close));
            assert.deepEqual(
                [...new Set(proxy.proxied)].sort(),
                targets.map((target) => `${target}/proxy/prefix/api/v1/query?query=up+%2B+1`),
            );
        });
});
