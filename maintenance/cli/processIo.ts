import { writeFile } from "node:fs/promises";
import os from "node:os";
import { createInterface } from "node:readline";
import type { Writable } from "node:stream";
import { EXIT } from "../base/exitCodes";
import type { Io } from "../base/io";
import { systemClock } from "../base/clock";
import { askSecret } from "./askSecret";
import { Interrupts } from "./interrupts";
import { startedByPulumi, whenPulumiIsGone } from "./pulumiTool";
import { safeOutput } from "./safeOutput";

/** Lets a program such as tee print earlier warnings above the question. Only the order on the screen depends on it. */
const PIPE_DELAY_MS = 100;

/**
 * Does a program's work with this process around it, and ends the process with the status that it returns. Output may
 * vanish at any time (`| head`, a terminal that is closed, a full disk): what is printed from then on is lost, the work is
 * not.
 */
export async function runProcess(work: (io: Io) => Promise<number>): Promise<never> {
    const { env: environment, stdin, stdout, stderr } = process;
    dropEmpty(environment);
    for (const stream of [stdout, stderr]) {
        stream.on("error", () => undefined);
        neverWait(stream);
    }
    const interrupts = new Interrupts(
        () => process.exit(EXIT.interrupted),
        () => systemClock.monotonic(),
    );
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => interrupts.ask());
    process.on("SIGHUP", () => interrupts.hangUp());
    const byPulumi = startedByPulumi(environment);
    const code = await work({
        environment,
        stdout,
        stderr,
        readStdin,
        ...(stdin.isTTY && { ask }),
        askSecret,
        exit: () => undefined,
        onInterrupt(stop, warn) {
            interrupts.handle(stop, warn);
            if (byPulumi) whenPulumiIsGone(() => interrupts.hangUp(), stdin);
        },
        goFirst,
    });
    interrupts.handle();
    await Promise.all([stdout, stderr].map(written));
    // Connections to hosts that do not answer would keep the process alive for seconds.
    process.exit(code);
}

/**
 * Node writes to terminals synchronously. One that takes nothing, at Ctrl-S or behind a connection that hangs, would hold up all
 * work, with a host taken out and the lock running out.
 */
function neverWait(stream: Writable & { readonly _handle?: { setBlocking?(isBlocking: boolean): void } }): void {
    stream._handle?.setBlocking?.(false);
}

/** A variable of ours that is empty is not set: `QUORATE_STACK=` names no stack. */
function dropEmpty(environment: NodeJS.ProcessEnv): void {
    const empty = Object.keys(environment).filter((name) => name.startsWith("QUORATE_") && environment[name] === "");
    empty.forEach((name) => Reflect.deleteProperty(environment, name));
}

/** Returns when a slow reader has everything, or nobody reads any more: the end of the process would cut off the rest. */
function written(stream: Writable): Promise<void> {
    return new Promise((resolve) => stream.write("", () => resolve()));
}

/** Line by line, so that Ctrl-C stays a signal. After a Ctrl-D every answer is "". */
async function ask(question: string): Promise<string> {
    await showOnTerminal(question);
    // An input says only once that it has ended; nobody would hear it, and the process would end as if all were done.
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

async function readStdin(): Promise<string> {
    const chunks: Buffer[] = [];
    for await (const chunk of process.stdin) chunks.push(chunk as Buffer);
    return Buffer.concat(chunks).toString("utf8");
}

/** Where the user may not raise priorities it does without; a prober notices when that was too late. */
function goFirst(): void {
    try {
        os.setPriority(os.constants.priority.PRIORITY_HIGH);
    } catch {
        return;
    }
}
