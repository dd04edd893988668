import path from "node:path";
import { outputsPath } from "../../lab/cluster/cluster";
import { projectDirectory } from "../../lab/cluster/pulumi";
import { applicationHost } from "../../lab/cluster/workloadsConfig";
import { LabError } from "../../lab/errors";
import { privateKeyPath } from "../../lab/hosts";
import { EXIT } from "../../maintenance/base/exitCodes";
import { tail } from "../../maintenance/adapters/ssh/remote";
import type { EventLog } from "./eventLog";
import { type ProgramResult, type ProgramOptions, runProgram } from "./runProgram";

/** The exit statuses of `quorate reboot` after which no host is unfinished and the lock is free. */
const NOTHING_LEFT: readonly number[] = [
    EXIT.ok,
    EXIT.usage,
    EXIT.outsideWindow,
    EXIT.unhealthy,
    EXIT.locked,
    EXIT.interrupted,
];

const ERROR_LINES = 12;

/** Runs a quorate command, and returns its result whatever the exit status. */
export type Quorate = (command: string, args: readonly string[], options?: ProgramOptions) => Promise<ProgramResult>;

/** Runs a script of the CLI on the lab's cluster. */
export function quorateAt(program: string): Quorate {
    return (command, args, options = {}) => {
        const access = ["--outputs", outputsPath(), "--identity", privateKeyPath()];
        return runProgram(process.execPath, [program, command, ...access, ...args], options);
    };
}

/** Runs the compiled `quorate` on the lab's cluster. */
export const quorate: Quorate = quorateAt(path.join(projectDirectory, "dist/maintenance/cli/main.js"));

/** A reboot by quorate. */
export interface QuorateReboot {
    readonly run: Quorate;
    /** Gets the run's events. */
    readonly log: Pick<EventLog, "copy">;
    readonly stop: AbortSignal;
    /** Called with the run's output. */
    readonly detail: (line: string) => void;
}

/**
 * Runs `quorate reboot`, or another command that reboots all hosts, and logs its events. Its own prober is off, so that
 * every method is measured alike. An unfinished run is aborted.
 * @throws LabError with the tail of its output unless it exits with 0
 */
export async function quorateReboot(
    { run, log, stop, detail }: QuorateReboot,
    [command, ...options]: readonly [string, ...string[]] = ["reboot"],
): Promise<void> {
    const route = ["--ingress-host", applicationHost, "--ingress-path", "/hostname"];
    const { status, stderr } = await run(command, ["--no-probe", "--json", ...route, ...options], {
        stop,
        onStdoutLine: (line) => log.copy(line),
        onStderrLine: detail,
    });
    if (status === EXIT.ok) return;
    const failure = `quorate ${command} ended with status ${status}; expected 0:\n${tail(stderr, ERROR_LINES)}`;
    if (NOTHING_LEFT.includes(status)) throw new LabError(failure);
    const aborted = await run("abort", ["--no-probe"]);
    const after = aborted.status === EXIT.ok ? "it was aborted" : `quorate abort: ${tail(aborted.stderr)}`;
    throw new LabError(`${failure}\n${after}`);
}
