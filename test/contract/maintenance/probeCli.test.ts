import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { probeReportSchema } from "../../../maintenance/probe/reportShape";
import { sampleSchema } from "../../../maintenance/probe/sample";
import { testCa, type TestCa } from "../../fakes/testCertificates";
import { startProbeApi, type ApiState } from "./probeApi";
import { GENEROUS_LIMITS, pause, ProbedCluster } from "./probedCluster";
import { badGateway, hang, type ProbeServer } from "./probeServer";

describe("quorate probe", function () {
    this.timeout(10 * 60_000);
    let ca: TestCa;
    let cluster: ProbedCluster;
    let web: ProbeServer;
    let api: { readonly state: ApiState };
    let folder: string;

    before(() => {
        ca = testCa();
    });

    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
        ({ web, api, folder } = cluster);
    });

    afterEach(() => cluster.stop());

    const probe = (...args: readonly string[]) => cluster.probe(...args);
    const ingress = () => cluster.ingress;

    it("passes for a serving cluster, writes its files, and leaves nothing behind", async () => {
        const { code, stdout, stderr } = await probe(...ingress(), "--duration", "2s", "--out", join(folder, "a", "b"));
        assert.equal(code, 0, stdout + stderr);
        assert.match(stdout, /cluster sample: 0 of \d+ requests failed in 2 s: within budget\n$/);
        assert.match(stderr, /probing 9 targets, 50 requests per second, for 2s/);
        const text = (name: string) => readFileSync(join(folder, "a", "b", name), "utf8");
        const report = probeReportSchema.parse(JSON.parse(text("report.json")));
        const samples = text("samples.ndjson").trimEnd().split("\n");
        assert.equal(
            samples.length,
            report.targets.reduce((sum, { sent }) => sum + sent, 0),
        );
        samples.forEach((line) => sampleSchema.parse(JSON.parse(line)));
        assert.match(text("report.html"), /^<!doctype html>/);
        const writes = report.targets.filter(({ kind }) => kind === "api-write").reduce((sum, { ok }) => sum + ok, 0);
        assert.equal(report.targets.find(({ name }) => name === "api-watch")?.ok, writes);
        assert.equal(api.state.patches, writes);
        assert.deepEqual([...api.state.objects.keys()], []);
    });

    it("sends consecutive writes to different objects, so that they do not conflict", async () => {
        assert.equal((await probe("--duration", "3s")).code, 0);
        const objects = [1, 2, 3, 4, 5, 6, 7, 8].flatMap((sequence) => api.state.written.get(sequence) ?? []);
        assert.equal(new Set(objects).size, 8);
    });

    it("leaves none of its objects behind if only some can be created", async () => {
        api.state.quota = 3;
        const { code, stderr } = await probe("--duration", "1s");
        assert.match(stderr, /cannot create .*exceeded quota/);
        assert.deepEqual([code, api.state.objects.size], [2, 0]);
    });

    it("reports failures with their phase", async () => {
        web.handler = badGateway;
        const events = join(folder, "events.ndjson");
        const started = { time: Date.now() - 1000, host: "w1", phase: "drain", state: "started" };
        writeFileSync(events, JSON.stringify(started));
        const { code, stdout } = await probe(...ingress(), "--no-api", "--duration", "1s", "--events", events);
        assert.equal(code, 1);
        assert.match(stdout, /ingress\/(new|reused): HTTP 502 no server, during drain on w1\n/);
        assert.match(stdout, /: over budget\n {2}40 failed requests; the error budget is 0\n$/);
    });

    it("prints an application's escape sequences as text, and reads UTF-16 events", async () => {
        web.handler = ({ response }) => void response.writeHead(502).end("\u001b[2J\u001b[32m\u001b]0;x\u0007fine\r");
        const events = join(folder, "events.ndjson");
        const started = { time: Date.now() - 1000, host: "w1", phase: "drain", state: "started" };
        writeFileSync(events, `\uFEFF${JSON.stringify(started)}\r\n`, "utf16le");
        const { stdout, stderr } = await probe(...ingress(), "--no-api", "--duration", "1s", "--events", events);
        assert.doesNotMatch(stdout + stderr, /(?!\n)\p{Control}/u);
        assert.match(stdout, /fine.*during drain on w1/);
    });

    it("passes with exactly as many failures as the budget allows", async () => {
        web.handler = badGateway;
        const args = [...ingress(), "--no-api", "--duration", "1s"];
        assert.equal((await probe(...args, "--budget-failed", "40")).code, 0);
        assert.equal((await probe(...args, "--budget-failed", "39")).code, 1);
        assert.equal((await probe(...args, "--budget-failed", "40", "--budget-outage", "100ms")).code, 1);
    });

    it("keeps sending while nothing responds: an open loop", async () => {
        web.handler = hang;
        const { stdout } = await probe(...ingress(), "--no-api", "--duration", "1s", "--timeout", "3s", "--json");
        const { targets, closedLoop } = probeReportSchema.parse(JSON.parse(stdout));
        const counted = targets.filter((target) => target.counted);
        assert.deepEqual(
            counted.map(({ planned, failed }) => [planned, failed]),
            [
                [20, 20],
                [20, 20],
            ],
        );
        assert.deepEqual(closedLoop[0], { target: "ingress/new", requests: 1, failed: 1 });
    });

    it("is invalid if too many requests are in flight, whatever it found", async () => {
        web.handler = hang;
        const limits = ["--max-in-flight", "10", "--timeout", "2s"];
        const { code, stdout } = await probe(...ingress(), "--no-api", "--duration", "1s", ...limits);
        assert.equal(code, 2);
        assert.match(stdout, /: inconclusive\n(.*\n)* {2}\d+ requests could not be sent: too many were in flight/);
    });

    it("detects successful writes that the watch does not deliver", async () => {
        api.state.sendsEvents = false;
        const { code, stdout } = await probe("--duration", "1s", "--timeout", "3s");
        assert.equal(code, 1);
        assert.match(stdout, /api-watch: unseen the watch did not deliver write \d+ within 3000 ms/);
    });

    it("reopens a closed watch, from the current state if its version is gone, and counts the gap", async () => {
        const running = probe("--duration", "3s", "--json");
        while (api.state.patches < 4) await new Promise(setImmediate);
        api.state.compact();
        const { code, stdout } = await running;
        assert.equal(code, 0, stdout);
        const { watch } = probeReportSchema.parse(JSON.parse(stdout));
        assert.ok(watch !== null && watch.opened >= 2 && watch.gaps.length >= 1, JSON.stringify(watch));
        assert.ok(watch.gaps.every(({ milliseconds }) => milliseconds >= 0));
    });

    it("quotes the API server's message when reads and writes fail", async () => {
        const running = probe("--duration", "2s");
        while (api.state.patches < 2) await new Promise(setImmediate);
        api.state.failing = 500;
        const { code, stdout } = await running;
        assert.equal(code, 1);
        assert.match(stdout, /api-(read|write)\/(new|reused): HTTP 500 etcdserver: leader changed/);
    });

    it("is invalid if the API is unreachable from the start", async () => {
        await cluster.api.close();
        const { code, stderr } = await probe("--duration", "1s");
        assert.equal(code, 2);
        assert.match(
            stderr,
            /cannot create the probe's ConfigMap default\/quorate-probe-\w+-0 at 127\.0\.0\.1:\d+: refused: /,
        );
        cluster.api = await startProbeApi(ca);
    });

    for (const [what, args, message] of [
        ["nothing to probe", ["--no-api"], /--ingress-url: is missing and --no-api is set/],
        ["an invalid address", ["--ingress-url", "10.89.0.10"], /--ingress-url: is not a valid URL/],
        ["a rate of zero", ["--rate", "0"], /expected a number, more than 0/],
        ["a share above 1", ["--min-rate", "2"], /expected a number, 0 or more and at most 1/],
        ["a budget that is not a number", ["--budget-failed", "1.5"], /expected a whole number, 0 or more/],
    ] as const) {
        it(`refuses ${what} with exit code 2`, async () => {
            const { code, stderr } = await probe(...args);
            assert.equal(code, 2);
            assert.match(stderr, message);
        });
    }

    for (const signal of ["SIGINT", "SIGTERM"] as const) {
        it(`stops on ${signal} with its report and its verdict`, async () => {
            const { child, ended } = await cluster.startProber(GENEROUS_LIMITS);
            child.kill(signal);
            assert.equal(await ended, 0);
            assert.equal(cluster.report().verdict, "within budget");
            assert.deepEqual([...api.state.objects.keys()], []);
        });
    }

    it("is invalid if the prober process was paused, although every request succeeded", async () => {
        const { child, ended } = await cluster.startProber(["--max-stall", "500ms", "--timeout", "1m"]);
        child.kill("SIGSTOP");
        await pause(1500);
        child.kill("SIGCONT");
        const before = web.requests;
        while (web.requests < before + 20) await pause(20);
        child.kill("SIGTERM");
        assert.equal(await ended, 2);
        const { invalid, failures } = cluster.report();
        assert.match(invalid.join("\n"), /^only \d+ of \d+ planned requests to ingress\/new/);
        assert.deepEqual(failures, []);
    });
});
