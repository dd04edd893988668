import type { Clock } from "../../base/clock";
import { LockHeldError } from "../../base/errors";
import { isPlanning, type LeaseRecord, type LockHolder, parseHolder, type RunLease } from "../../ports/runStore";
import { type SilenceWatch, staysUnrenewed } from "./silence";

// Decides whether a process may take over the Lease from its current holder.

/** The process that wants the lock, and how it learns about other holders. */
export interface LockOptions {
    readonly store: RunLease;
    readonly clock: Clock;
    readonly holder: LockHolder;
    /** Whether the run has changed nothing yet. The Lease records this until the first change. */
    readonly isPlanning?: boolean;
    /**
     * Whether the run never needs a resume. Its Lease then stays marked as "nothing changed yet", so that the next run
     * may take it over.
     */
    readonly isTransient?: boolean;
    /** Whether to borrow the lock from a run that has stopped half-way. The release returns it to that run. */
    readonly borrows?: boolean;
    /**
     * Whether the API is down because of this run. No other process can take the Lease then, so that counts as a
     * renewal.
     */
    readonly isInOutage?: (() => Promise<boolean>) | undefined;
    /** Whether a process of this machine is alive. */
    isAlive(pid: number): boolean;
    /** Whether a run has finished or was aborted, according to its journal on this machine. */
    hasEnded(runId: string): boolean;
    /**
     * For the wait for another holder's Lease to expire: a progress callback, and a clock whose pause may throw to
     * abort it.
     */
    readonly watch?: Pick<SilenceWatch, "clock" | "report">;
}

/**
 * Whether a run may take over this Lease. Unless the holder is known to be dead, this waits to see that it is not
 * renewed.
 */
export async function isFree(record: LeaseRecord, options: LockOptions): Promise<boolean> {
    if (record.holder === "") return true;
    if (parseHolder(record.holder) === undefined) return false;
    const mayTake = options.borrows === true || lenderOf(record, options) === "";
    if (!mayTake || isDead(record.holder, options)) return mayTake;
    const { store, clock, watch = { clock, report: () => undefined } } = options;
    return staysUnrenewed(record, { store, ...watch });
}

/**
 * The unfinished run that keeps the lock even after its process has died; empty if there is none. A process that takes
 * the lock meanwhile borrows it from that run, as did a holder that died before returning it.
 */
export function lenderOf({ holder, lender }: LeaseRecord, options: LockOptions): string {
    return [holder, lender].find((claim) => !isOver(claim, options)) ?? "";
}

/** Whether this holder's run needs neither a resume nor an abort, once its process is dead. */
function isOver(holder: string, options: LockOptions): boolean {
    const runId = parseHolder(holder)?.runId;
    if (runId === undefined) return holder === "";
    // A run that was killed after its last journal entry, but before it released the lock, has nothing to resume.
    return isPlanning(holder) || runId === options.holder.runId || options.hasEnded(runId);
}

/**
 * Whether the holder ran on this machine and has exited. False for other machines, whose processes cannot be checked.
 */
function isDead(text: string, { holder, isAlive }: LockOptions): boolean {
    const other = parseHolder(text);
    // A holder with this process's own PID was an earlier process.
    return other?.machine === holder.machine && (other.pid === holder.pid || !isAlive(other.pid));
}

/** The error that names the holder, with advice. */
export function held(record: LeaseRecord, options: LockOptions): LockHeldError {
    const { acquiredAt, renewedAt } = record;
    // A borrower will finish by itself, so name the stopped run from which it has borrowed the lock.
    const holder = (options.borrows !== true && lenderOf(record, options)) || record.holder;
    const lastRenewal = `last renewed at ${renewedAt.toISOString()}`;
    const seen = isDead(holder, options)
        ? `it is no longer running, ${lastRenewal}`
        : `wait until it has finished, then run again; if it is no longer running (${lastRenewal}, by its own clock)`;
    const run = parseHolder(holder)?.runId ?? "ID";
    const next = `run \`quorate resume\` on its machine, or \`quorate abort --run ${run}\` on any`;
    return new LockHeldError(holder, acquiredAt, `${seen}: ${next}`);
}
