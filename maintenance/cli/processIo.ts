import { fchmodSync, fstatSync, openSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { Socket } from "node:net";
import os from "node:os";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { text as readAll } from "node:stream/consumers";
import { ReadStream } from "node:tty";
import { attempt } from "../../model/attempt";
import { systemClock } from "../base/clock";
import { EXIT } from "../base/exitCodes";
import type { Io, Output } from "../base/io";
import { Interrupts } from "./interrupts";
import { safeOutput } from "./safeOutput";

/** Lets a program such as tee print earlier warnings above the question. Only the order on the screen depends on it. */
const PIPE_DELAY_MS = 100;

const TERMINAL = "/dev/tty";

/** Standard output, and the first error that has lost some of it. */
interface WatchedOutput {
    readonly output: Output;
    failure(): Error | undefined;
}

/**
 * Runs `work` with this process's streams and signals, and exits with the status that it returns. If output fails (`|
 * head`, a closed terminal, a full disk), further output is lost, but the work continues. If standard output is a file that
 * lacks some of it, the status is then 1.
 */
export async function runProcess(work: (io: Io) => Promise<number>): Promise<never> {
    const { env: environment, stdin, stdout, stderr } = process;
    dropEmpty(environment);
    for (const stream of [stdout, stderr]) {
        stream.on("error", () => undefined);
        makeNonBlocking(stream);
    }
    const interrupts = new Interrupts(
        () => process.exit(EXIT.interrupted),
        () => systemClock.monotonic(),
    );
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => interrupts.ask());
    process.on("SIGHUP", () => interrupts.hangUp());
    const watched = watchedOutput(stdout);
    const byPulumi = startedByPulumi(environment);
    const code = await work({
        environment,
        stdout: watched.output,
        stderr,
        readStdin: () => readAll(process.stdin),
        ...(stdin.isTTY && { ask }),
        askSecret,
        exit: () => undefined,
        onInterrupt(stop, warn) {
            interrupts.handle(stop, warn);
            if (byPulumi) whenPulumiIsGone(() => interrupts.hangUp(), stdin);
        },
        // Best effort, because the user may not be allowed to raise priorities. The prober detects its own stalls.
        goFirst: () => attempt(() => os.setPriority(os.constants.priority.PRIORITY_HIGH)),
    });
    interrupts.handle();
    await flushed(stdout);
    const lost = watched.failure();
    if (lost !== undefined) stderr.write(`quorate: standard output is incomplete: ${lost.message}\n`);
    await flushed(stderr);
    // Connections to unreachable hosts would keep the process alive for seconds.
    process.exit(lost === undefined ? code : EXIT.failed);
}

/**
 * Node.js writes to terminals synchronously. A blocked terminal (Ctrl-S, or a hanging connection) would stall the run,
 * with a host out of service and the lock expiring.
 */
function makeNonBlocking(stream: Writable & { readonly _handle?: { setBlocking?(isBlocking: boolean): void } }): void {
    stream._handle?.setBlocking?.(false);
}

/** Treats quorate's empty environment variables as unset: `QUORATE_STACK=` selects no stack. */
function dropEmpty(environment: NodeJS.ProcessEnv): void {
    const empty = Object.keys(environment).filter((name) => name.startsWith("QUORATE_") && environment[name] === "");
    empty.forEach((name) => Reflect.deleteProperty(environment, name));
}

/** Resolves when the stream is flushed or closed. Exiting earlier would cut off the output to a slow reader. */
function flushed(stream: Writable): Promise<void> {
    return new Promise((resolve) => stream.write("", () => resolve()));
}

/** Line by line, so that Ctrl-C stays a signal. After a Ctrl-D every answer is "". */
async function ask(question: string): Promise<string> {
    await showOnTerminal(question);
    // A stream emits `end` only once. Waiting for it again would let the process exit as if it had succeeded.
    if (process.stdin.readableEnded) return "";
    const lines = createInterface({ input: process.stdin, terminal: false });
    try {
        for await (const line of lines) return line;
        return "";
    } finally {
        lines.close();
    }
}

/** A question in a pipe or a file may never be seen, so it bypasses any redirection. */
async function showOnTerminal(question: string): Promise<void> {
    const { stdout, stderr, env: environment } = process;
    let text = "";
    safeOutput({ write: (safe) => (text = safe) }, environment).write(question);
    if (stdout.isTTY) return void stdout.write(text);
    await systemClock.pause(PIPE_DELAY_MS);
    await writeFile("/dev/tty", text, { flag: "r+" }).catch(() => stderr.write(text));
}

/** Reads a line from the controlling terminal without echo; "" after Ctrl-D, and undefined if there is no terminal. */
export async function askSecret(question: string): Promise<string | undefined> {
    const input = attempt(() => new ReadStream(openSync(TERMINAL, "r+")));
    if (input === undefined) return undefined;
    const lines = createInterface({ input, terminal: true, historySize: 0 });
    writeFileSync(TERMINAL, question);
    try {
        return await new Promise<string>((resolve) => {
            lines.once("line", resolve).once("close", () => resolve(""));
            // In raw mode, Ctrl-C is only a character.
            lines.on("SIGINT", () => process.kill(process.pid, "SIGINT"));
        });
    } finally {
        lines.close();
        input.destroy();
        writeFileSync(TERMINAL, "\n");
    }
}

/** Watches a file or a device. A pipe or a terminal fails only when its reader has gone, as `head` does, which loses nothing. */
export function watchedOutput(stream: typeof process.stdout): WatchedOutput {
    let failure: Error | undefined;
    // Node.js takes a short write to a file for a complete one.
    const write = (text: string) => {
        try {
            writeFileSync(stream.fd, text);
        } catch (error) {
            failure ??= error as Error;
        }
    };
    const makePrivate = () => {
        const stats = fstatSync(stream.fd);
        if (stats.isFile() && (stats.mode & 0o077) !== 0) fchmodSync(stream.fd, stats.mode & 0o700);
    };
    const isPipeOrTerminal: boolean = stream instanceof Socket;
    return { output: isPipeOrTerminal ? stream : { write, makePrivate }, failure: () => failure };
}

/**
 * Whether `pulumi plugin run` started this process, by the variable that it sets (Pulumi 3.281,
 * pkg/cmd/pulumi/plugin/plugin_run.go). Removes the variable, so that child processes do not inherit it.
 */
export function startedByPulumi(environment: NodeJS.ProcessEnv): boolean {
    const started = environment["PULUMI_RPC_TARGET"] !== undefined;
    delete environment["PULUMI_RPC_TARGET"];
    return started;
}

/**
 * Calls back when Pulumi exits, which closes this process's standard input. That is the only sign of a Ctrl-C: Pulumi
 * forwards no signals, and runs its tools in their own process group.
 */
export function whenPulumiIsGone(gone: () => void, stdin: Readable): void {
    stdin.once("end", gone).resume();
}
