import {
    BrokenConnectionError,
    UnreachableError,
    type ExecOptions,
    type ExecResult,
    type Remote,
    type RemoteHost,
} from "../../maintenance/adapters/ssh/remote";
import type { Clock } from "../../maintenance/base/clock";

/**
 * A fault of one command. `unreachable`: no connection. `before`: the connection breaks before the command arrives.
 * `during`: it breaks while the step runs. `answer`: it breaks after the step has finished, so the result is lost.
 * `shell`: the waiting shell is killed. `reboot`: the host reboots during the step. `away`: no connection for 12 s.
 */
export type Fault = "unreachable" | "before" | "during" | "answer" | "shell" | "reboot" | "away";

export interface DetachedHostOptions {
    readonly clock: Clock;
    /** How long a step takes, in milliseconds. */
    readonly takes?: number;
    /** The faults of the first commands after the boot ID query, in order. */
    readonly faults?: readonly Fault[];
    /** Fixed output to return instead of the step's result, for cases that no fault produces. */
    readonly fixedOutput?: string;
}

interface Run {
    readonly endsAt: number;
    readonly result: ExecResult;
}

const instantly: Clock = { now: () => new Date(0), monotonic: () => 0, pause: () => Promise.resolve() };
const AWAY_MS = 12_000;

/**
 * Simulates a host that runs detached steps, which outlive their SSH session. It passes their scripts, and all other
 * commands, to the wrapped remote.
 */
export class DetachedHost implements Remote {
    /** The attempts whose scripts ran, in order. A duplicate means that one ran twice. */
    readonly ran: string[] = [];
    readonly units: string[] = [];
    readonly forgotten: string[] = [];
    private boots = 1;
    private readonly runs = new Map<string, Run>();
    private readonly faults: Fault[];
    private readonly clock: Clock;

    constructor(
        private readonly inner: Remote,
        private readonly options: DetachedHostOptions = { clock: instantly },
    ) {
        this.clock = options.clock;
        this.faults = [...(options.faults ?? [])];
    }

    async exec(host: RemoteHost, command: string, options: ExecOptions = {}): Promise<ExecResult> {
        if (command === "cat /proc/sys/kernel/random/boot_id") return succeeded(`boot-${this.boots}\n`);
        const request = parseFollow(command);
        if (request !== undefined) return this.follow(host, request);
        const forgotten = /^# end of unit .*\n[^]*?^attempt=(\S+)$/m.exec(command)?.[1];
        if (forgotten === undefined) return this.inner.exec(host, command, options);
        this.forgotten.push(forgotten);
        return succeeded("");
    }

    close(): void {
        this.inner.close();
    }

    private async follow(host: RemoteHost, request: Follow): Promise<ExecResult> {
        const fault = this.faults.shift();
        if (fault === "away") await this.clock.pause(AWAY_MS);
        if (fault === "unreachable" || fault === "away")
            throw new UnreachableError(host.name, "cannot connect to SSH at 10.89.0.21:22");
        if (fault === "before") throw broken(host);
        if (request.bootId !== `boot-${this.boots}`) return succeeded("rebooted\n");
        if (this.options.fixedOutput !== undefined) return succeeded(this.options.fixedOutput);
        const run = this.runs.get(request.attempt) ?? (request.mayBegin ? await this.begin(host, request) : undefined);
        if (run === undefined) return succeeded("not begun\n");
        const left = Math.max(0, run.endsAt - this.clock.now().getTime());
        if (fault === "during" || fault === "reboot" || fault === "shell") {
            await this.clock.pause(Math.floor(left / 2));
            if (fault === "shell") return { code: 137, stdout: "", stderr: "" };
            if (fault === "reboot") this.reboot();
            throw broken(host);
        }
        await this.clock.pause(Math.min(left, request.waitMs));
        if (fault === "answer") throw broken(host);
        if (left > request.waitMs) return succeeded("running\n");
        return { code: 0, stdout: `ended ${run.result.code}\n${run.result.stdout}`, stderr: run.result.stderr };
    }

    private async begin(host: RemoteHost, { attempt, unit, script }: Follow): Promise<Run> {
        this.ran.push(attempt);
        this.units.push(unit);
        const endsAt = this.clock.now().getTime() + (this.options.takes ?? 0);
        const run = { endsAt, result: await this.inner.exec(host, script) };
        this.runs.set(attempt, run);
        return run;
    }

    private reboot(): void {
        this.boots += 1;
        this.runs.clear();
    }
}

interface Follow {
    readonly unit: string;
    readonly attempt: string;
    readonly bootId: string;
    readonly mayBegin: boolean;
    readonly waitMs: number;
    readonly script: string;
}

const FOLLOW =
    /^# unit .*\nfolder=.*\nunit=(\S+)\nattempt=(\S+)\nboot_id=(\S+)\nmode=(begin|follow)\nseconds=(\d+)\nscript=([^]*?)\nenvironment=/;

/** Parses a command that `followCommand` has built. */
function parseFollow(command: string): Follow | undefined {
    const found = FOLLOW.exec(command);
    if (found === null) return undefined;
    const [, unit = "", attempt = "", bootId = "", mode, seconds, quoted = ""] = found;
    const script = quoted.replace(/^'|'$/g, "").replaceAll(`'\\''`, "'");
    return { unit, attempt, bootId, mayBegin: mode === "begin", waitMs: Number(seconds) * 1000, script };
}

function succeeded(stdout: string): ExecResult {
    return { code: 0, stdout, stderr: "" };
}

function broken(host: RemoteHost): BrokenConnectionError {
    return new BrokenConnectionError(host.name, "the connection was lost");
}
