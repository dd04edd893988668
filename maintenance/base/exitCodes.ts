import { CommanderError } from "commander";
import { ConfigError } from "../../model/configError";
import { printable } from "./printable";
import { InterruptedError, LockHeldError, LockLostError, RefusedError } from "./errors";

/** Exit statuses of `quorate`; `quorate probe` has its own (runProbe.ts). */
export const EXIT = {
    ok: 0,
    failed: 1,
    /** Wrong options or configuration. */
    usage: 2,
    /** `quorate diff` has found differences. */
    drift: 3,
    /** The cluster is unhealthy, or the command was refused. Nothing is left half done. */
    unhealthy: 4,
    /**
     * The run finished, but exceeded its error budget (failed requests or downtime), or the measurement was
     * inconclusive.
     */
    overBudget: 5,
    /** The maintenance window is closed, so no host, or no further host, was started. Nothing is left half done. */
    outsideWindow: 6,
    /** Another run holds the cluster lock. */
    locked: 75,
    interrupted: 130,
} as const;

/** The one place where errors become exit statuses. */
export function exitCodeOf(error: unknown): number {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
    if (error instanceof ConfigError) return EXIT.usage;
    if (error instanceof RefusedError) return EXIT.unhealthy;
    if (error instanceof InterruptedError) return EXIT.interrupted;
    if (error instanceof LockHeldError || error instanceof LockLostError) return EXIT.locked;
    return EXIT.failed;
}

/** The message to print for an error; undefined if commander has already printed it. */
export function messageOf(error: unknown): string | undefined {
    if (error instanceof CommanderError) return undefined;
    return printable(`quorate: ${error instanceof Error ? error.message : String(error)}`);
}
