import { errorLine } from "./errorLine";

/** Another run holds the lock. Exit code 75. */
export class LockHeldError extends Error {
    constructor(
        readonly holder: string,
        since: Date | undefined,
        next: string,
    ) {
        const from = since === undefined ? "" : `, since ${since.toISOString()}`;
        super(`the cluster is under maintenance by ${holder}${from}; nothing was changed; ${next}`);
        this.name = "LockHeldError";
    }
}

/**
 * This run has lost the cluster lock, or cannot verify that it holds it, so it must change nothing more. Exit code 75.
 */
export class LockLostError extends Error {
    /**
     * @param what what happened to the lock
     * @param halfDone a description of each change that was left unfinished
     */
    constructor(
        readonly what: string,
        halfDone: readonly string[] = [],
    ) {
        const left = halfDone.length === 0 ? "" : ` and leaves half done: ${halfDone.join(", ")}`;
        super(
            `the lock was lost: ${what}; this run changes nothing more${left}; check \`quorate status\`, then run \`quorate resume\` or \`quorate abort\``,
        );
        this.name = "LockLostError";
    }
}

/** The error as one line, for a warning. @throws it, if it is the loss of the lock */
export function unlessLockLost(error: unknown): string {
    if (error instanceof LockLostError) throw error;
    return errorLine(error);
}
