import { spawn } from "node:child_process";
import { constants } from "node:os";
import { createInterface } from "node:readline";
import { InterruptedError } from "./interruptedError";

/** Runs a command of the operator's own in a shell on this machine. */
export type LocalCommand = (command: string, environment: Readonly<Record<string, string>>) => Promise<void>;

/** What ends this program reaches its commands as well: Ctrl-C, a terminal that is closed, and `systemctl stop`. */
const SHARED_SIGNALS = ["SIGINT", "SIGHUP", "SIGTERM"] as const;
/** A shell gives the number of a signal that has ended its program as an exit status above this. */
const SIGNALLED = 128;

/**
 * A runner whose commands print through this process, so that none fails because nobody reads any more.
 * The error does not repeat the command: it may hold a password, and a webhook may be told of the error.
 * @param say gets each line of output
 * @returns a runner that throws InterruptedError when a signal ended the command that this program gets, too, else Error with its exit status or signal
 */
export function runLocally(say: (line: string) => void): LocalCommand {
    return (command, environment) =>
        new Promise((resolve, reject) => {
            const child = spawn(command, {
                shell: true,
                stdio: ["ignore", "pipe", "pipe"],
                env: { ...process.env, ...environment },
            });
            for (const input of [child.stdout, child.stderr]) createInterface({ input }).on("line", say);
            child.on("error", reject);
            // Not "close": what the command leaves running in the background may keep its output open for ever.
            child.on("exit", (code, signal) => {
                const by = SHARED_SIGNALS.find(
                    (name) => name === signal || code === SIGNALLED + constants.signals[name],
                );
                if (code === 0) resolve();
                else if (by !== undefined) reject(new InterruptedError(`the command was terminated by ${by}`));
                else reject(new Error(`the command exited with ${signal ?? `exit status ${code}`}; expected 0`));
            });
        });
}
