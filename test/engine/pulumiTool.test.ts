import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { kill, machineProcesses } from "../../lab/processes";
import { until } from "../../lab/wait";
import { probeReportSchema } from "../../maintenance/probe/reportShape";
import { loopbackInventory } from "../contract/maintenance/probeCluster";
import { startProbeServer, type ProbeServer } from "../contract/maintenance/probeServer";
import { pulumiProgram } from "./support/pulumiProgram";
import { buildSubstitutePlugins } from "./support/substitutePlugins";

const ROOT = join(__dirname, "../..");
const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as { version: string };

describe("quorate as a tool plugin of pulumi", function () {
    this.timeout(300_000);
    let directory: string;
    let pulumi: string;

    before(async function () {
        this.timeout(0);
        const found = await pulumiProgram();
        if ("missing" in found) {
            console.log(`    skipped: ${found.missing}`);
            return this.skip();
        }
        pulumi = found.path;
        directory = mkdtempSync(join(tmpdir(), "quorate-tool-"));
        // Compiles quorate, too: npm links to what is compiled.
        buildSubstitutePlugins();
        const args = ["install", "--global", "--prefix", directory, "--ignore-scripts", "--offline", "--no-audit"];
        const { status, stderr } = spawnSync("npm", [...args, ROOT], { encoding: "utf8" });
        assert.equal(status, 0, stderr);
    });

    after(() => {
        if (directory === undefined) return;
        ours().forEach(({ pid }) => kill(pid));
        rmSync(directory, { recursive: true });
    });

    /** The quorate processes that Pulumi has started from the directory. */
    const ours = () =>
        machineProcesses().filter(({ words }) => words.includes(join(directory, "bin/pulumi-tool-quorate")));

    /** Starts `pulumi plugin run quorate -- ARGS`. */
    function start(args: readonly string[], variables: NodeJS.ProcessEnv = {}): ChildProcess {
        return spawn(pulumi, ["--non-interactive", "--color", "never", "plugin", "run", "quorate", "--", ...args], {
            cwd: directory,
            env: {
                ...process.env,
                PATH: [join(directory, "bin"), process.env["PATH"]].join(delimiter),
                PULUMI_HOME: join(directory, "home"),
                PULUMI_SKIP_UPDATE_CHECK: "true",
                PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
                ...variables,
            },
            stdio: ["ignore", "pipe", "pipe"],
        });
    }

    async function run(...[args, variables]: Parameters<typeof start>) {
        const child = start(args, variables);
        const output = { stdout: "", stderr: "" };
        child.stdout?.on("data", (piece: Buffer) => (output.stdout += piece.toString()));
        child.stderr?.on("data", (piece: Buffer) => (output.stderr += piece.toString()));
        const code = await new Promise<number | null>((resolve) => child.once("close", resolve));
        return { code, ...output };
    }

    it("is found on the PATH, and its output is forwarded", async () => {
        const { code, stdout, stderr } = await run(["--version"]);
        assert.equal(code, 0, stderr);
        assert.equal(stdout, `${version}\n`);
    });

    it("gets its arguments, and its exit status is forwarded", async () => {
        const { code, stderr } = await run(["status", "--timeout", "1s"]);
        assert.equal(code, 2, stderr);
        assert.match(stderr, /quorate: command line: 1 problem\n {2}--outputs or --stack: one is needed/);
    });

    it("is not found if Pulumi is configured to ignore the PATH", async () => {
        const { code, stderr } = await run(["--version"], { PULUMI_IGNORE_AMBIENT_PLUGINS: "true" });
        assert.notEqual(code, 0);
        assert.match(stderr, /pulumi-tool-quorate/);
    });

    describe("when pulumi is interrupted", () => {
        let web: ProbeServer;

        before(async () => {
            web = await startProbeServer();
        });
        after(() => web.close());

        for (const signal of ["SIGINT", "SIGTERM", "SIGKILL"] as const) {
            it(`exits as if it had received ${signal} itself`, async () => {
                const outputs = join(directory, "outputs.json");
                const out = join(directory, signal);
                writeFileSync(outputs, JSON.stringify({ inventory: loopbackInventory({ web: web.port, api: 1 }) }));
                const probe = ["probe", "--outputs", outputs, "--no-api", "--ingress-url", web.url, "--out", out];
                const before = web.requests;
                const child = start([...probe, "--max-stall", "1m"]);
                await until({
                    what: "quorate to be running",
                    deadlineMs: 120_000,
                    observe: () => web.requests - before,
                    satisfied: (requests) => requests >= 40,
                    describe: (requests) => `${requests} requests`,
                });
                child.kill(signal);
                await until({
                    what: "quorate to end",
                    deadlineMs: 120_000,
                    observe: ours,
                    satisfied: (processes) => processes.length === 0,
                    describe: (processes) => processes.map(({ words }) => words.join(" ")).join("; "),
                });
                assert.ok(existsSync(join(out, "report.html")));
                const report = probeReportSchema.parse(JSON.parse(readFileSync(join(out, "report.json"), "utf8")));
                assert.equal(report.verdict, "within budget", report.invalid.join("; "));
            });
        }
    });
});
