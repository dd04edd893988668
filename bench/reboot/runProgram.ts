import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { LabError, exitCode } from "../../lab/errors";

/** The result of a finished program. */
export interface ProgramResult {
    readonly status: number;
    readonly stdout: string;
    readonly stderr: string;
}

export interface ProgramOptions {
    /** Written to its standard input. */
    readonly input?: string;
    /** Sends it one SIGINT. It may take time to roll back. */
    readonly stop?: AbortSignal;
    readonly onStdoutLine?: (line: string) => void;
    readonly onStderrLine?: (line: string) => void;
}

/**
 * Runs a program until it exits, whatever its status. Ctrl-C does not reach it; only `stop` and the exit of this
 * process do.
 * @throws LabError if it cannot be started, or was stopped before its start
 */
export function runProgram(
    command: string,
    args: readonly string[],
    options: ProgramOptions = {},
): Promise<ProgramResult> {
    const { input = "", stop, onStdoutLine, onStderrLine } = options;
    return new Promise((resolve, reject) => {
        if (stop?.aborted) return reject(new LabError("interrupted", exitCode.interrupted));
        const child = spawn(command, args, { stdio: ["pipe", "pipe", "pipe"], detached: true });
        const interrupt = (): void => void child.kill("SIGINT");
        const end = (): void => void child.kill("SIGTERM");
        const forget = (): void => {
            stop?.removeEventListener("abort", interrupt);
            process.off("exit", end);
        };
        stop?.addEventListener("abort", interrupt);
        process.on("exit", end);
        const stdout = collect(child.stdout, onStdoutLine);
        const stderr = collect(child.stderr, onStderrLine);
        child.stdin.on("error", () => undefined);
        child.stdin.end(input);
        child.on("error", (error) => {
            forget();
            reject(new LabError(`cannot start ${command}: ${error.message}`));
        });
        child.on("close", (code, signal) => {
            forget();
            resolve({ status: code ?? (signal === null ? 1 : 128), stdout: stdout(), stderr: stderr() });
        });
    });
}

function collect(stream: NodeJS.ReadableStream, onLine?: (line: string) => void): () => string {
    const chunks: Buffer[] = [];
    stream.on("data", (chunk: Buffer) => chunks.push(chunk));
    if (onLine !== undefined) createInterface({ input: stream }).on("line", onLine);
    return () => Buffer.concat(chunks).toString("utf8");
}
