import assert from "node:assert/strict";
import childProcess, { execFileSync, spawn } from "node:child_process";
import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { mock } from "node:test";
import { Command } from "commander";
import { ingressOptions } from "../../../maintenance/cli/options/runOptions";
import { readStackOutputs } from "../../../maintenance/adapters/pulumi/stackOutputs";
import { startProber } from "../../../maintenance/cli/proberProcess";
import type { Prober } from "../../../maintenance/engine/session";
import { Duration } from "../../../model/duration";
import { type TestCa, testCa } from "../../fakes/testCertificates";
import { TYPESCRIPT } from "../../runner/typescript";
import { badGateway, respondOk } from "./probeServer";
import { startTlsServer, TOMORROW } from "./probeTlsServer";
import { pause, ProbedCluster } from "./probedCluster";

describe("the prober of a run", function () {
    this.timeout(10 * 60_000);
    let ca: TestCa;
    let cluster: ProbedCluster;

    before(() => {
        ca = testCa();
        // The prober inherits this process's Node.js options.
        process.execArgv.push(...TYPESCRIPT);
    });
    after(() => void process.execArgv.splice(-TYPESCRIPT.length));
    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
    });
    afterEach(() => cluster.stop());

    function startProberAt(probeRate: number): Promise<Prober> {
        const { folder, outputs, web } = cluster;
        const given = { outputs, cwd: folder, json: false, timeout: Duration.seconds(10) };
        const measured = { probe: true, probeIngress: web.url, probeRate, maxStall: Duration.seconds(60) };
        return startProber(folder, { ...given, ...measured }, () => undefined);
    }

    async function untilMeasured(): Promise<void> {
        const [requests, answered] = [cluster.web.requests, cluster.api.state.answered];
        while (cluster.web.requests < requests + 40 || cluster.api.state.answered < answered + 12) await pause(20);
    }

    it("exits with 0 within the budget", async () => {
        const prober = await startProberAt(40);
        await untilMeasured();
        const { code, summary } = await prober.stop();
        assert.equal(code, 0, summary);
        assert.match(summary, /: within budget\n$/);
    });

    async function verdictWith(options = {}): Promise<string> {
        const { folder, outputs } = cluster;
        const given = { outputs, cwd: folder, json: false, timeout: Duration.seconds(10), probe: true };
        const prober = await startProber(
            folder,
            { ...given, maxStall: Duration.seconds(60), ...options },
            () => undefined,
        );
        const { answered } = cluster.api.state;
        while (cluster.api.state.answered < answered + 12) await pause(20);
        return (await prober.stop()).summary;
    }

    it("prints every target before the verdict with --verbose", async () => {
        assert.match(await verdictWith({ verbose: true }), /api-read\/new[^]*\nApplications: .*--probe-ingress URL\n/);
    });

    it("waits for a route to recover from an announced outage before it responds, and then excuses nothing", async () => {
        const { folder, outputs, web } = cluster;
        const given = { outputs, cwd: folder, json: false, timeout: Duration.seconds(10), probe: true };
        const route = { workload: "Deployment shop/web", service: "shop/web", status: 200 };
        const routes = [{ ...route, secure: false, addresses: ["127.0.0.1"], port: web.port, path: "/" }];
        const options = { ...given, maxStall: Duration.seconds(60), probeTimeout: Duration.seconds(60) };
        const prober = await startProber(folder, options, () => undefined, { choice: { routes, unmeasured: [] } });
        const database = { service: "shop/db", cause: "announced", start: Date.now() };
        const record = (state) => {
            const outage = { ...database, state, milliseconds: Date.now() - database.start };
            appendFileSync(join(folder, "events.ndjson"), `${JSON.stringify({ outage, time: Date.now() })}\n`);
        };
        record("down");
        web.handler = badGateway;
        assert.equal(await prober.exceededSoFar(), "");
        record("over");
        const recovered = web.requests + 2;
        web.handler = (exchange) => (web.requests > recovered ? respondOk : badGateway)(exchange);
        assert.equal(await prober.exceededSoFar(), "");
        web.handler = badGateway;
        assert.match(await prober.exceededSoFar(), /^\d+ failed requests \(\d+ to Deployment shop\/web at /);
        assert.match((await prober.stop()).summary, /\(HTTP 502; \d+ expected\)/);
    });

    it("has its verdict although it cannot save its report", async () => {
        const prober = await startProberAt(40);
        await untilMeasured();
        mkdirSync(join(cluster.folder, "availability/report.json"));
        const { code, summary, unsaved } = await prober.stop();
        assert.equal(code, 0);
        assert.match(summary, /: within budget\n$/);
        assert.match(unsaved, /^the report could not be saved in /);
    });

    it("gets the outputs that the run has read from a pipe", async () => {
        const { folder, outputs } = cluster;
        const pipe = join(folder, "outputs.pipe");
        execFileSync("mkfifo", [pipe]);
        spawn("cp", [outputs, pipe]);
        await readStackOutputs({ kind: "file", path: pipe });
        rmSync(pipe);
        const given = { outputs: pipe, cwd: folder, json: false, timeout: Duration.seconds(10), probe: true };
        const prober = await startProber(folder, given, () => undefined);
        assert.match((await prober.stop()).summary, /requests failed/);
    });

    it("sends the method, the content type and a body that the run has read from a pipe", async () => {
        const { folder, outputs, web } = cluster;
        const pipe = join(folder, "body.pipe");
        execFileSync("mkfifo", [pipe]);
        spawn("sh", ["-c", 'printf order >"$0"', pipe]);
        const command = new Command();
        ingressOptions().forEach((option) => command.addOption(option));
        const flags = ["--probe-method", "put", "--probe-body-file", pipe, "--probe-content-type", "text/plain"];
        const parsed = command.parse([...flags, "--probe-ingress", web.url], { from: "user" }).opts();
        rmSync(pipe);
        const seen = new Set<string>();
        web.handler = ({ request, response }) =>
            void text(request).then((body) => {
                seen.add(`${request.method} ${request.headers["content-type"]} ${body}`);
                response.end();
            });
        const given = { outputs, cwd: folder, json: false, timeout: Duration.seconds(10), probe: true };
        await (await startProber(folder, { ...given, ...parsed }, () => undefined)).stop();
        assert.deepEqual([...seen], ["PUT text/plain order"]);
    });

    it("forwards each URL with its host name, and a CA that the run has read from a pipe", async () => {
        const { folder, outputs } = cluster;
        const secure = await startTlsServer(ca.issue("shop.test", TOMORROW));
        const pipe = join(folder, "ca.pipe");
        execFileSync("mkfifo", [pipe]);
        spawn("sh", ["-c", 'printf %s "$1" >"$0"', pipe, ca.pem]);
        const command = new Command();
        ingressOptions().forEach((option) => command.addOption(option));
        const urls = [cluster.web.url, secure.url.replace("https", "wss")].flatMap((url) => ["--probe-ingress", url]);
        const hosts = ["blog.test", "shop.test"].flatMap((host) => ["--probe-ingress-host", host]);
        const parsed = command.parse([...urls, ...hosts, "--probe-ca-file", pipe], { from: "user" }).opts();
        rmSync(pipe);
        const given = { outputs, cwd: folder, json: false, timeout: Duration.seconds(10), probe: true, verbose: true };
        try {
            const { summary } = await (await startProber(folder, { ...given, ...parsed }, () => undefined)).stop();
            assert.match(summary, /ingress is http:\/\/blog.test\/\ningress-2 is wss:\/\/shop.test\//);
            assert.match(summary, /\nApplication: .*WebSocket handshakes.*; 20 WebSocket sessions: /);
        } finally {
            await secure.close();
        }
    });

    it("exits with 1 over the error budget, and reports that while it is still running", async () => {
        const prober = await startProberAt(40);
        await untilMeasured();
        assert.equal(await prober.exceededSoFar(), "");
        cluster.web.handler = badGateway;
        await untilMeasured();
        assert.match(await prober.exceededSoFar(), /^\d+ failed requests; the error budget is 0$/);
        const { code, exceeded } = await prober.stop();
        assert.equal(code, 1);
        assert.match(exceeded, /failed requests/);
        await assert.rejects(prober.exceededSoFar(), /has exited/);
    });

    it("reports its counts periodically, and they match its verdict", async () => {
        const prober = await startProberAt(40);
        let counts = { requests: 0, failed: 0 };
        prober.onCounts((latest) => (counts = latest));
        while (counts.requests < 20) await pause(20);
        assert.equal(counts.failed, 0);
        let failures = 0;
        cluster.web.handler = (exchange) => (failures++ < 30 ? badGateway(exchange) : void exchange.response.end());
        while (failures <= 30 || counts.failed === 0) await pause(20);
        await untilMeasured();
        await prober.exceededSoFar();
        const { failed } = counts;
        assert.match((await prober.stop()).summary, new RegExp(`^Application: ${failed} of `));
    });

    it("is abandoned, and then killed, if it hangs", async () => {
        const { mock: spawned } = mock.method(childProcess, "spawn");
        const prober = await startProberAt(40).finally(() => spawned.restore());
        const [child] = spawned.calls.map(({ result }) => result);
        child.kill("SIGSTOP");
        mock.timers.enable({ apis: ["setTimeout"] });
        try {
            const [query, stopped] = [prober.exceededSoFar(), prober.stop()];
            mock.timers.tick(120_000);
            await assert.rejects(query, /did not respond within 30s/);
            const { code, summary } = await stopped;
            assert.deepEqual([code, child.signalCode], [-1, "SIGKILL"]);
            assert.match(summary, /^Availability is unknown/);
        } finally {
            mock.timers.reset();
            child.kill("SIGKILL");
        }
    });

    it("exits with 2 if it is inconclusive", async () => {
        const { code, summary } = await (await startProberAt(0.01)).stop();
        assert.equal(code, 2);
        assert.match(summary, /nothing was measured at ingress\/new/);
    });
});
