import { spawn } from "node:child_process";
import { constants } from "node:os";
import { createInterface } from "node:readline";
import { InterruptedError } from "./errors";
import { verbatim } from "./verbatim";

/** Runs a command that the operator supplied, in a shell on this machine. */
export type LocalCommand = (command: string, environment: Readonly<Record<string, string>>) => Promise<void>;

/** Signals that reach both quorate and its child processes: from Ctrl-C, a closed terminal, and `systemctl stop`. */
const SHARED_SIGNALS = ["SIGINT", "SIGHUP", "SIGTERM"] as const;
/** If a signal kills a command, the shell exits with this number plus the signal's number. */
const SIGNAL_EXIT_BASE = 128;

/**
 * Creates a runner whose commands print through this process, so that a closed terminal or pipe cannot make them fail.
 * Errors never quote the command: it may hold a password, and errors may be sent to a webhook.
 * @param log receives each line of output
 * @returns a runner that throws InterruptedError if one of SHARED_SIGNALS killed the command, and otherwise an Error
 * with its exit status or signal
 */
export function runLocally(log: (line: string) => void): LocalCommand {
    return (command, environment) =>
        new Promise((resolve, reject) => {
            const child = spawn(command, {
                shell: true,
                stdio: ["ignore", "pipe", "pipe"],
                env: { ...process.env, ...environment },
            });
            for (const input of [child.stdout, child.stderr])
                createInterface({ input }).on("line", (line) => log(verbatim(line)));
            child.on("error", reject);
            // Not "close": a background process of the command may keep the output open forever.
            child.on("exit", (code, signal) => {
                const sharedSignal = SHARED_SIGNALS.find(
                    (name) => name === signal || code === SIGNAL_EXIT_BASE + constants.signals[name],
                );
                if (code === 0) resolve();
                else if (sharedSignal !== undefined)
                    reject(new InterruptedError(`the command was terminated by ${sharedSignal}`));
                else reject(new Error(`the command exited with ${signal ?? `exit status ${code}`}; expected 0`));
            });
        });
}
