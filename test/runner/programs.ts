import { type ChildProcess, spawn } from "node:child_process";
import { readdirSync } from "node:fs";
import path from "node:path";
import type { Counts } from "./counts";
import { TYPESCRIPT } from "./typescript";

/** Where a program's output goes: to this process's output, or to an open file. */
export type Output = "inherit" | number;

/** A test process that still runs this long after its last test has leaked a handle. */
const GRACE_MS = 60_000;
/** With Node.js's default of at most 16 MB, the simulations spend a tenth of their time collecting garbage. */
const YOUNG_GENERATION = ["--min-semi-space-size=32", "--max-semi-space-size=64"];
/** Long tests, which run only when named. */
const LONG = "test/lab/long/";
/** The repository's root. */
export const checkout = path.resolve(__dirname, "../..");
const mochaProgram = path.join(checkout, "node_modules/mocha/bin/mocha.js");
const running = new Set<ChildProcess>();
/** After an interruption, running tests still clean up, but nothing new starts. */
let interrupted = false;

/** Forwards signals to the running programs, and sets {@link wasInterrupted}. */
export function handleInterrupts(): void {
    for (const signal of ["SIGINT", "SIGTERM"] as const) {
        process.on(signal, () => {
            interrupted = true;
            // A terminal has already sent them SIGINT.
            for (const child of running) child.kill("SIGTERM");
        });
    }
}

/** Whether this process has received a signal. */
export function wasInterrupted(): boolean {
    return interrupted;
}

/** Runs a script of package.json, and counts it as one test. */
export async function runScript(name: string, title: string, output: Output = "inherit"): Promise<Counts> {
    const failure = await start("npm", ["run", "--silent", name], output).ended;
    return failure === undefined
        ? { passed: 1, failed: [], skipped: [] }
        : { passed: 0, failed: [`${title}: npm run ${name} ${failure}`], skipped: [] };
}

/** Runs a TypeScript program that prepares tests. It is counted only if it fails. */
export async function runProgram(title: string, file: string): Promise<Counts> {
    const failure = await start(process.execPath, [...TYPESCRIPT, file]).ended;
    return { passed: 0, failed: failure === undefined ? [] : [`${title}: ${file} ${failure}`], skipped: [] };
}

/** The test files below a directory of the checkout, without the long tests. */
export function testFiles(directory: string): string[] {
    return readdirSync(path.join(checkout, directory), { encoding: "utf8", recursive: true })
        .map((file) => path.posix.join(directory, file))
        .filter((file) => file.endsWith(".test.ts") && !file.startsWith(LONG))
        .sort();
}

/** Runs tests in one process. If the process exits without counts, that is one failure with the given name. */
export async function mocha(name: string, words: readonly string[], output: Output = "inherit"): Promise<Counts> {
    // Overrides the environment, because logs are read as plain text.
    const colors = process.stdout.isTTY === true ? [] : ["--no-color"];
    const reporter = ["--reporter", "test/runner/countingReporter.ts", ...colors];
    const { child, ended } = start(
        process.execPath,
        [...YOUNG_GENERATION, mochaProgram, ...reporter, ...words],
        output,
    );
    let counts: Counts | undefined;
    let hung = false;
    child.on("message", (message) => {
        counts = message as Counts;
        setTimeout(() => (hung = child.kill("SIGKILL")), GRACE_MS).unref();
    });
    const failure = await ended;
    if (counts === undefined) return { passed: 0, failed: [`${name}: mocha ${failure ?? "ended early"}`], skipped: [] };
    if (!hung) return counts;
    const seconds = GRACE_MS / 1000;
    return {
        ...counts,
        failed: [...counts.failed, `${name}: still ran ${seconds} s after the last test; close what it opened`],
    };
}

/** Starts a program that writes to this process's output or to a file. `ended` resolves to its failure, if any. */
function start(
    program: string,
    args: readonly string[],
    output: Output = "inherit",
): { child: ChildProcess; ended: Promise<string | undefined> } {
    const child = spawn(program, args, { cwd: checkout, stdio: ["ignore", output, output, "ipc"] });
    running.add(child);
    const ended = new Promise<string | undefined>((resolve) => {
        child.once("error", (error) => resolve(`did not start: ${error.message}`));
        child.once("exit", (code, signal) =>
            resolve(code === 0 ? undefined : `ended with ${signal ?? `exit code ${code}`}`),
        );
    });
    void ended.finally(() => running.delete(child));
    return { child, ended };
}
