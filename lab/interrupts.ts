import { exitCode } from "./errors";
import { stopRunningCommands } from "./process";

/** One key press can arrive twice, from the terminal and from npm. Only a later signal counts as a second one. */
const samePressMs = 1_000;

/**
 * At the first SIGINT or SIGTERM, stops running commands and waits, so that the work can clean up. At the second,
 * exits.
 */
export function handleInterrupts(): { happened(): boolean } {
    let first: number | undefined;
    const interrupt = (): void => {
        if (first === undefined) {
            first = Date.now();
            process.stderr.write("\nlab: interrupted, cleaning up; run the same command again to continue\n");
            stopRunningCommands();
        } else if (Date.now() - first > samePressMs) {
            process.exit(exitCode.interrupted);
        }
    };
    process.on("SIGINT", interrupt);
    process.on("SIGTERM", interrupt);
    return { happened: () => first !== undefined };
}
