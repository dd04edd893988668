import { ChildProcess, spawn } from "node:child_process";
import { constants } from "node:os";
import { Operation } from "../protocol/resourcePlugin";
import { PropertyMap } from "../protocol/values";
import { CommandOutput, OutputCollector, OutputLines } from "./commandOutput";
import { ownEnvironment, previousOutput } from "./previousOutput";

/** How long a cancelled command has to exit, in milliseconds. */
const graceAfterCancel = 3_000;

/** Signals the command's whole process group. */
function killGroup(child: ChildProcess, signal: NodeJS.Signals): void {
    try {
        if (child.pid !== undefined) process.kill(-child.pid, signal);
    } catch {
        // The group has already exited.
    }
}

function start(script: string, properties: PropertyMap): ChildProcess {
    const interpreter = properties["interpreter"] as string[] | undefined;
    const [program = "/bin/sh", ...args] = interpreter?.length ? interpreter : ["/bin/sh", "-c"];
    return spawn(program, [...args, script], {
        cwd: (properties["dir"] as string | undefined) ?? process.cwd(),
        env: { ...process.env, ...ownEnvironment(properties), ...previousOutput(properties) },
        stdio: [properties["stdin"] ? "pipe" : "ignore", "pipe", "pipe"],
        detached: true,
    });
}

function endReason(code: number | null, signal: NodeJS.Signals | null): string | undefined {
    if (signal !== null) return `signal: ${signal} (${constants.signals[signal]})`;
    return code === 0 ? undefined : `exit status ${code}`;
}

function abortWith(child: ChildProcess): () => void {
    return () => {
        killGroup(child, "SIGTERM");
        setTimeout(() => killGroup(child, "SIGKILL"), graceAfterCancel).unref();
    };
}

/**
 * Runs a command on this machine, in `dir` or else the plugin's directory.
 * @throws if it cannot start, exits with a non-zero code, or is cancelled, which also kills its children
 */
export function runLocal(
    operation: Operation,
    script: string,
    properties: PropertyMap,
    lines: OutputLines,
): Promise<CommandOutput> {
    return new Promise((resolve, reject) => {
        operation.signal.throwIfAborted();
        const child = start(script, properties);
        const collector = new OutputCollector(lines);
        const abort = abortWith(child);
        const killAtExit = (): void => killGroup(child, "SIGKILL");
        operation.signal.addEventListener("abort", abort);
        process.once("exit", killAtExit);
        const done = (reason: string | undefined): void => {
            operation.signal.removeEventListener("abort", abort);
            process.removeListener("exit", killAtExit);
            if (operation.signal.aborted) reject(collector.failure(operation.signal.reason.message, script));
            else if (reason !== undefined) reject(collector.failure(reason, script));
            else resolve(collector.output());
        };
        child.stdout?.on("data", (piece: Buffer) => collector.write("stdout", piece));
        child.stderr?.on("data", (piece: Buffer) => collector.write("stderr", piece));
        child.on("error", (error) => done(error.message));
        child.on("close", (code, signal) => done(endReason(code, signal)));
        // A command may close its input without reading it.
        child.stdin?.on("error", () => undefined).end(properties["stdin"]);
    });
}
