import { spawn } from "node:child_process";
import { accessSync, constants, statSync } from "node:fs";
import type { Duration } from "../../model/duration";
import { attempt } from "../../model/attempt";
import { suspendSafeTimeout } from "./suspendSafeTimeout";

/** Characters of each output stream that are read. */
const LONGEST_OUTPUT = 1_000_000;

/** What a program is run with. */
export interface ProgramRequest {
    readonly input: string;
    readonly timeout: Duration;
    /** In addition to that of this process. */
    readonly environment?: Readonly<Record<string, string>> | undefined;
}

/** How a program has exited. */
export interface ProgramResult {
    /** Null if a signal has killed it. */
    readonly code: number | null;
    /** As in `exit status 2` or `SIGKILL`. */
    readonly exit: string;
    readonly stdout: string;
    readonly stderr: string;
}

/**
 * Runs an executable of this machine, without a shell. Ctrl-C does not reach it. Its child processes outlive neither it nor
 * this process, unless this process is killed.
 * @throws Error whose message continues the program's name, if it cannot be run or times out
 */
export function runProgram(
    program: string,
    args: readonly string[],
    { input, timeout, environment }: ProgramRequest,
): Promise<ProgramResult> {
    return new Promise((resolve, reject) => {
        const child = spawn(program, args, { detached: true, env: { ...process.env, ...environment } });
        const output = { stdout: "", stderr: "" };
        for (const name of ["stdout", "stderr"] as const) {
            child[name].setEncoding("utf8").on("data", (text: string) => {
                if (output[name].length < LONGEST_OUTPUT) output[name] += text;
            });
        }
        // The program leads its own process group, which may be empty by now.
        const kill = () => void attempt(() => child.pid !== undefined && process.kill(-child.pid, "SIGKILL"));
        const cancelTimeout = suspendSafeTimeout(() => {
            kill();
            reject(new Error(`timed out after ${timeout}`));
        }, timeout.milliseconds);
        process.once("exit", kill);
        child.on("exit", () => {
            process.off("exit", kill);
            kill();
        });
        child.on("error", ({ message }) => {
            process.off("exit", kill);
            cancelTimeout();
            reject(new Error(`cannot be run: ${message}`));
        });
        child.on("close", (code, signal) => {
            cancelTimeout();
            resolve({ code, exit: signal ?? `exit status ${code}`, ...output });
        });
        // Ignore EPIPE, because the program need not read its input.
        child.stdin.on("error", () => undefined);
        child.stdin.end(input);
    });
}

/** Why the program cannot be run on this machine; empty if it can. */
export function whyNotRunnable(program: string): string {
    try {
        if (!statSync(program).isFile()) return "is not a file";
        accessSync(program, constants.X_OK);
        return "";
    } catch (error) {
        return (error as NodeJS.ErrnoException).code === "EACCES" ? "is not executable" : "is missing";
    }
}
