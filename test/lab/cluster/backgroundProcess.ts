import { type ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";

const SAID_MS = 120_000;

/** A program that runs in the background of a test. */
export class BackgroundProcess {
    /** Its output so far. */
    output = "";
    /** Its exit status, once it has exited. */
    readonly ended: Promise<number | null>;

    constructor(readonly child: ChildProcess) {
        for (const stream of [child.stdout, child.stderr]) {
            stream?.on("data", (data: Buffer) => (this.output += data.toString()));
        }
        this.ended = new Promise((resolve) => child.once("close", resolve));
    }

    get pid(): number | undefined {
        return this.child.pid;
    }

    signal(name: NodeJS.Signals): void {
        this.child.kill(name);
    }

    /** Waits until its output matches a pattern. */
    async untilOutput(pattern: RegExp): Promise<RegExpExecArray> {
        const match = await until({
            what: `it to print ${pattern}`,
            deadlineMs: SAID_MS,
            observe: () => pattern.exec(this.output),
            satisfied: (found) => found !== null,
            describe: () => this.output.slice(-1000),
        });
        return match as RegExpExecArray;
    }
}

/** A reboot that is paused in the hook before its host, and holds the lock. */
export class HeldRun extends BackgroundProcess {
    private constructor(
        child: ChildProcess,
        private readonly signFile: string,
    ) {
        super(child);
    }

    /** The run's ID. */
    get id(): string {
        return /run (\S+) on /.exec(this.output)?.[1] ?? "";
    }

    /** Resolves once the hook has started. */
    static async start(lab: ClusterLab, host: string): Promise<HeldRun> {
        const sign = path.join(lab.state, `go-on-${randomUUID()}`);
        const hook = `until [ -e ${sign} ]; do sleep 0.1; done`;
        const args = ["reboot", "--host", host, "--no-probe", "--hook-before", hook];
        const run = new HeldRun(lab.startQuorate(...args), sign);
        await run.untilOutput(new RegExp(`hook-before of ${host}`));
        return run;
    }

    /** Lets the hook exit, so that the reboot continues. */
    releaseHook(): void {
        writeFileSync(this.signFile, "");
    }
}
