import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gateBlockers } from "../../../maintenance/adapters/gates/gateBlockers";
import { openApiCaller } from "../../../maintenance/adapters/kubernetes/apiCaller";
import { readKubeconfig } from "../../../maintenance/adapters/kubernetes/kubeconfig";
import { systemClock } from "../../../maintenance/base/clock";
import { Duration } from "../../../model/duration";
import { kubeconfigOf, startApiServer } from "../../fakes/apiServer";
import { testAuthority } from "../../fakes/testCertificates";
import { missingForLab } from "../../runner/steps";
import { runGated } from "../../unit/maintenance/engine/simulation/gatedCluster";
import { Monitoring, monitoringPrograms } from "./monitoring";

const TIMEOUT = Duration.seconds(20);

/** Reboots a simulated host, whose gate is real. */
const reboot = (gate, api = undefined, timeout = TIMEOUT) => runGated(gate, gateBlockers(api, systemClock, timeout));

async function blocks(run: ReturnType<typeof reboot>, reason: RegExp) {
    const { code, rebooted, text } = await run;
    assert.deepEqual([code, rebooted], [4, []], text);
    assert.match(text, reason);
}

async function passes(run: ReturnType<typeof reboot>) {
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
        await blocks(promql('ALERTS{alertstate="firing"}'), /gate own is blocked by alert DiskFull, alert Inhibited:/);
        await blocks(promql('0 + sum by (team) (ALERTS{team="a & b"})'), /by series \{team="a & b"\}:/);
        await passes(promql('ALERTS{severity=""}'));
    });

    it("block with a query, matcher or URL that cannot be evaluated", async () => {
        await blocks(promql("rat(up[1m])"), /cannot be evaluated \(HTTP 400: .*unknown function/);
        await blocks(promql("1"), /returns a scalar/);
        await blocks(alerts('team=~"("'), /HTTP 400/);
        await blocks(reboot({ alertmanager: { url: servers.urls.prometheus } }), /HTTP 404/);
    });

    it("block for an alert that matches and is not inhibited, until it is silenced", async () => {
        await blocks(alerts(), /gate own is blocked by alert DiskFull:/);
        await blocks(alerts("severity =~ warning|critical", 'team="a & b"'), /DiskFull/);
        await passes(alerts("team=c", "severity=critical"));
        await servers.silence("DiskFull");
        await passes(alerts());
    });

    it("wait for an Alertmanager that has restarted during the run to receive its alerts", async () => {
        let now = new Date(0);
        const blockers = gateBlockers(undefined, { ...systemClock, now: () => now }, TIMEOUT);
        const gate = { alertmanager: { url: servers.urls.alertmanager, matchers: ["team=c"] } };
        await assert.rejects(blockers(gate), /has restarted/);
        now = new Date(Date.now() + 120_000);
        assert.deepEqual(await blockers(gate), []);
    });

    it("block while Prometheus is stopped", async () => {
        await passes(promql("up == 0"));
        await servers.stopPrometheus();
        await blocks(promql("up == 0"), /gate own cannot be evaluated \(connect ECONNREFUSED/);
    });
});

describe("gates behind a proxy", function () {
    this.timeout(120_000);
    const EMPTY = { status: "success", data: { resultType: "vector", result: [] } };
    let authority, server, directory;
    const file = (name, text) => (writeFileSync(join(directory, name), text), join(directory, name));
    const at = (path, keys = {}) => ({
        prometheus: { url: server.url + path, query: "up", caFile: file("ca", authority.pem), ...keys },
    });

    before(async () => {
        directory = mkdtempSync(join(tmpdir(), "quorate-gates-"));
        authority = testAuthority();
        server = await startApiServer(authority, {
            "/api/v1/query": { body: EMPTY },
            "/partial/api/v1/query": { body: { ...EMPTY, warnings: ["a store is down"] } },
            "/login/api/v1/query": { body: "<html>hunter2" },
            "/echo/api/v1/query": { status: 400, body: "rejected hunter2" },
            "/denied/api/v1/query": { status: 401, body: "rejected hunter2" },
            "/api/v1/namespaces/monitoring/services/https:prometheus:web/proxy/prefix/api/v1/query": { body: EMPTY },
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
                const { code, text } = await reboot(at(path, { [key]: file(key, `${content}\r\n`) }));
                assert.deepEqual([code, server.authorizations.at(-1)], [path === "" ? 0 : 4, header], text);
                assert.doesNotMatch(text, new RegExp(`hunter2|${header}`));
            }
        });

    it("block without their token, a trusted certificate, or a complete response", async () => {
        await blocks(reboot(at("", { bearerTokenFile: join(directory, "absent") })), /absent.*cannot be read/);
        await blocks(reboot(at("", { caFile: undefined })), /cannot be evaluated .*certificate/);
        await blocks(reboot(at("/partial")), /may be incomplete: a store is down/);
        await blocks(reboot(at("/hanging"), undefined, Duration.milliseconds(200)), /no response within/);
    });

    it("reach a Service through the API server", async () => {
        const access = readKubeconfig({ subject: "test", text: kubeconfigOf(server.url, authority.pem) });
        const gate = { prometheus: { service: "monitoring/https:prometheus:web/prefix", query: "up + 1" } };
        await passes(reboot(gate, openApiCaller(access, [server.url], TIMEOUT)));
        assert.match(server.requests.at(-1), /\?query=up\+%2B\+1$/);
    });
});
