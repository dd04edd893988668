import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../../maintenance/cli/main";
import { type ProbeReport, probeReportSchema } from "../../../maintenance/probe/reportShape";
import type { TestCa } from "../../fakes/testCertificates";
import { startProbeApi, type ProbeApi } from "./probeApi";
import { loopbackInventory, loopbackKubeconfig } from "./probeCluster";
import { startProbeServer, type ProbeServer } from "./probeServer";

const ROOT = join(__dirname, "../../..");

/** Generous prober limits, because the test machine may be busy. Stall detection has separate tests. */
export const GENEROUS_LIMITS = ["--max-stall", "1m", "--min-rate", "0.1"];

/** What a command line printed, and its exit status. */
export interface Probed {
    readonly code: number;
    readonly stdout: string;
    readonly stderr: string;
}

/** A running prober process. */
export interface ProberChild {
    readonly child: ChildProcess;
    /** Its exit status, or the signal that ended it. */
    readonly ended: Promise<unknown>;
}

/** An application and an API on loopback, for running `quorate probe` against. */
export class ProbedCluster {
    private constructor(
        readonly web: ProbeServer,
        public api: ProbeApi,
        readonly folder: string,
        readonly outputs: string,
    ) {}

    static async start(ca: TestCa): Promise<ProbedCluster> {
        const [web, api] = await Promise.all([startProbeServer(), startProbeApi(ca)]);
        const directory = mkdtempSync(join(tmpdir(), "quorate-probe-"));
        const outputs = join(directory, "outputs.json");
        const kubeconfig = loopbackKubeconfig(api.url, ca);
        writeFileSync(
            outputs,
            JSON.stringify({ inventory: loopbackInventory({ web: web.port, api: api.port }), kubeconfig }),
        );
        return new ProbedCluster(web, api, directory, outputs);
    }

    async stop(): Promise<void> {
        rmSync(this.folder, { recursive: true });
        await Promise.all([this.web.close(), this.api.close()]);
    }

    /** Options for 40 requests a second to the application. */
    get ingress(): string[] {
        return ["--ingress-url", this.web.url, "--rate", "40"];
    }

    /** Runs the command in this process. */
    async probe(...args: readonly string[]): Promise<Probed> {
        const out: string[] = [];
        const err: string[] = [];
        const io = {
            environment: {},
            stdout: { write: (text: string) => out.push(text) },
            stderr: { write: (text: string) => err.push(text) },
            readStdin: () => Promise.resolve(""),
            exit: () => undefined,
        };
        const code = await run(["probe", "--outputs", this.outputs, ...GENEROUS_LIMITS, ...args], io);
        return { code, stdout: out.join(""), stderr: err.join("") };
    }

    /**
     * Starts the compiled command in its own process, and waits until it is probing. @param preload a module to load
     * first
     */
    async startProber(args: readonly string[], preload: readonly string[] = []): Promise<ProberChild> {
        const required = preload.flatMap((name) => ["--require", name]);
        const main = [...required, join(ROOT, "dist/maintenance/cli/main.js")];
        const all = ["probe", "--outputs", this.outputs, ...this.ingress, "--out", this.folder, ...args];
        const child = spawn(process.execPath, [...main, ...all], { cwd: ROOT, stdio: "ignore" });
        const ended = new Promise((resolve) => child.on("exit", (code, by) => resolve(code ?? by)));
        const seen = this.web.requests;
        while (this.web.requests < seen + 40 || this.api.state.patches < 4) await pause(20);
        return { child, ended };
    }

    /** What the prober of `startProber` has written. */
    report(): ProbeReport {
        return probeReportSchema.parse(JSON.parse(readFileSync(join(this.folder, "report.json"), "utf8")));
    }
}

export function pause(milliseconds: number): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
