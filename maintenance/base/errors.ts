/**
 * An error as one line: its first line, plus its last line if command output follows. An AggregateError, such as one
 * failed connection for each address, becomes the list of its causes.
 */
export function errorLine(error: unknown): string {
    if (error instanceof AggregateError && error.errors.length > 0) return error.errors.map(errorLine).join("; ");
    if (!(error instanceof Error)) return String(error);
    const [first = "", ...rest] = (error.message || error.name).split("\n").filter((line) => line.trim() !== "");
    return [first, ...rest.slice(-1)].join(" ");
}

/** A precondition failed, and nothing was changed. Exit code 4. */
export class RefusedError extends Error {
    /**
     * @param subject what was refused, for example `leave cp2`
     * @param seen the reasons, each as a clause
     * @param next what to do now
     * @param format `list` gives each of several reasons its own line
     */
    constructor(
        readonly subject: string,
        readonly seen: readonly string[],
        readonly next: string,
        format: "line" | "list" = "line",
    ) {
        super(
            format === "list" && seen.length > 1
                ? `${subject} refused:\n  ${seen.join("\n  ")}\n${next}`
                : `${subject} refused: ${seen.join("; ")}; ${next}`,
        );
        this.name = "RefusedError";
    }
}

/**
 * A host's pods cannot be evicted. The changes to that host are rolled back, and the run's policy decides what follows.
 */
export class BlockedError extends RefusedError {
    override readonly name = "BlockedError";
}

/** A gate has closed before the host left service. The host is scheduled again, like one that has not started. */
export class DeferredError extends RefusedError {
    override readonly name = "DeferredError";
}

/** A change has failed in a way that its rollback fixes. The engine rolls the host back, also past the point of no return. */
export class RollbackError extends Error {
    override readonly name = "RollbackError";
}

/** The run was stopped on request, while a rollback was still possible. Exit code 130. */
export class InterruptedError extends Error {
    constructor(readonly reason: string) {
        super(`interrupted: ${reason}`);
        this.name = "InterruptedError";
    }
}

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
