import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { testCa, type TestCa } from "../../fakes/testCertificates";
import { GENEROUS_LIMITS, pause, ProbedCluster, type ProberChild } from "./probedCluster";
import { respondOk, late, redirect } from "./probeServer";

/** Faults of the prober's machine, which SIGUSR2 triggers. */
const MACHINE_FAULTS = {
    /** As on Linux: a suspend stops the monotonic clock, but not the wall clock or the uptime. */
    suspended: `const [wall, uptime] = [Date.now, os.uptime];
        process.on("SIGUSR2", () => { Date.now = () => wall() + 3600e3; os.uptime = () => uptime() + 3600; });`,
    /** NTP corrects a wrong clock. */
    corrected: `const wall = Date.now; process.on("SIGUSR2", () => { Date.now = () => wall() + 3600e3; });`,
    /** A resolver that stops resolving the application's name at the signal. */
    nameless: `let known = true; process.on("SIGUSR2", () => { known = false; });
        const { lookup } = dns;
        dns.lookup = (name, options, done) => name !== "shop.test" || known
            ? lookup(name === "shop.test" ? "127.0.0.1" : name, options, done)
            : done(Object.assign(new Error("getaddrinfo ENOTFOUND shop.test"), { code: "ENOTFOUND" }));`,
} as const;

/** Each case could hide an outage, or blame the cluster for the prober's own trouble. */
describe("quorate probe is not misled", function () {
    this.timeout(10 * 60_000);
    let ca: TestCa;
    let cluster: ProbedCluster;

    before(() => {
        ca = testCa();
    });
    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
    });
    afterEach(() => cluster.stop());

    async function startWithFault(
        trick: keyof typeof MACHINE_FAULTS,
        ...args: readonly string[]
    ): Promise<ProberChild> {
        const file = join(cluster.folder, `${trick}.js`);
        writeFileSync(file, `const os = require("node:os"), dns = require("node:dns");\n${MACHINE_FAULTS[trick]}`);
        const prober = await cluster.startProber(args, [file]);
        prober.child.kill("SIGUSR2");
        return prober;
    }

    /** Lets the prober send more requests, then stops it. @returns its exit status */
    async function stopAfterMoreRequests({ child, ended }: ProberChild, requests = 40): Promise<unknown> {
        const before = cluster.web.requests;
        while (cluster.web.requests < before + requests) await pause(20);
        child.kill("SIGTERM");
        return ended;
    }

    it("by a suspended machine: the hour without requests was not measured", async () => {
        assert.equal(await stopAfterMoreRequests(await startWithFault("suspended", "--max-stall", "10s")), 2);
        const { invalid, stalls, start, end } = cluster.report();
        assert.match(invalid.join("\n"), /stalled for 3[56]\d\ds, /);
        assert.ok(stalls.some(({ milliseconds }) => Math.abs(milliseconds - 3600e3) < 60e3));
        assert.ok(end - start > 3600e3);
    });

    it("by a corrected clock: no request was missed", async () => {
        assert.equal(await stopAfterMoreRequests(await startWithFault("corrected", ...GENEROUS_LIMITS)), 0);
        const { start, end } = cluster.report();
        assert.ok(end - start < 600e3);
    });

    it("by an application that only redirects: that is no success", async () => {
        const running = cluster.probe(...cluster.ingress, "--no-api", "--duration", "2s");
        while (cluster.web.requests < 20) await pause(5);
        cluster.web.handler = redirect;
        const { code, stdout } = await running;
        assert.equal(code, 1, stdout);
        assert.match(stdout, /ingress\/new: HTTP 308 redirected to https:\/\/shop\.test\//);
        assert.match(stdout, /308 [\d.]+ %/);
    });

    it("by an application that redirects from the start: it reports that immediately, unless redirects are expected", async () => {
        cluster.web.handler = redirect;
        const args = [...cluster.ingress, "--no-api", "--duration", "1s"];
        const { code, stderr } = await cluster.probe(...args);
        assert.equal(code, 2, stderr);
        assert.match(
            stderr,
            /responds with HTTP 308 \(redirected to https:\/\/shop\.test\/\), which does not count as success/,
        );
        assert.equal(cluster.web.requests, 5);
        assert.equal((await cluster.probe(...args, "--expect-status", "308")).code, 0);
    });

    it("by a restore to an older state: acknowledged writes are gone", async () => {
        const { state } = cluster.api;
        const running = cluster.probe("--duration", "3s");
        while (state.patches < 3) await pause(5);
        state.backUp();
        while (state.patches < 8) await pause(5);
        state.restore();
        const { code, stdout } = await running;
        assert.equal(code, 1, stdout);
        assert.match(stdout, /lost acknowledged write \d+ was lost/);
    });

    it("by a last write that is lost after the last regular read", async () => {
        const { state } = cluster.api;
        // 8 reads and 8 writes in 2 s; the first read or write finds an object to save.
        state.onResponse = (count) => {
            if (count === 1) state.backUp();
            if (count === 16) state.restore();
        };
        const { code, stdout } = await cluster.probe("--duration", "2s");
        assert.equal(code, 1, stdout);
        assert.match(stdout, /lost acknowledged write \d+ was lost/);
    });

    it("by a failure of its DNS resolver: names are resolved only once", async () => {
        const url = cluster.web.url.replace("127.0.0.1", "shop.test");
        const prober = await startWithFault("nameless", ...GENEROUS_LIMITS, "--ingress-url", url);
        const code = await stopAfterMoreRequests(prober);
        assert.deepEqual([cluster.report().failures, cluster.report().invalid, code], [[], [], 0]);
    });

    it("by its own stall: a response that it read late is not a failure", async () => {
        cluster.web.handler = late(300);
        // The prober then sends its overdue requests at once, and this process must respond to all of them in time.
        const prober = await cluster.startProber([...GENEROUS_LIMITS, "--rate", "10", "--api-rate", "2"]);
        prober.child.kill("SIGSTOP");
        // Longer than the default --timeout.
        await pause(7000);
        prober.child.kill("SIGCONT");
        const code = await stopAfterMoreRequests(prober);
        const { failures, targets } = cluster.report();
        assert.deepEqual([failures, code], [[], 0]);
        assert.ok(targets.some(({ notJudged }) => notJudged > 0));
    });

    it("into mistaking the cluster's outage for its own stall", async () => {
        const prober = await cluster.startProber(["--timeout", "1s", ...GENEROUS_LIMITS]);
        cluster.web.handler = () => undefined;
        prober.child.kill("SIGSTOP");
        await pause(1500);
        prober.child.kill("SIGCONT");
        const before = cluster.web.requests;
        while (cluster.web.requests < before + 20) await pause(20);
        cluster.web.handler = respondOk;
        assert.equal(await stopAfterMoreRequests(prober), 1);
        assert.ok(cluster.report().failures.length >= 20);
    });
});
