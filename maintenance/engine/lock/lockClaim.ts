import type { Clock } from "../../base/clock";
import { LockHeldError } from "../../base/lockErrors";
import { isPlanning, type LockHolder, parseHolder } from "../../cluster/lockHolder";
import type { LeaseRecord, RunLease } from "../../cluster/runStore";
import { type SilenceWatch, staysSilent } from "./silence";

/** Who claims the lock, and what is known of other holders. */
export interface LockOptions {
    readonly store: RunLease;
    readonly clock: Clock;
    readonly holder: LockHolder;
    /** Whether nothing was changed in the run's name yet. The first change says in the Lease that this is over. */
    readonly isPlanning?: boolean;
    /** The Lease keeps saying so after a change, because nobody would have to resume the run. */
    readonly isTransient?: boolean;
    /** Whether a run that stopped half-way, and keeps the lock, lends it: it has it again after the release. */
    readonly borrows?: boolean;
    /** Whether the API is down because of this run. Nobody can take the Lease then, so that counts as a renewal. */
    readonly isInOutage?: (() => Promise<boolean>) | undefined;
    /** Whether a process of this machine is alive. */
    isAlive(pid: number): boolean;
    /** Whether a run, by its journal on this machine, has come to its end. */
    hasEnded(runId: string): boolean;
    /** For the wait whether another holder is silent: who is told of it, and a clock whose pause may throw to end it. */
    readonly watch?: Pick<SilenceWatch, "clock" | "report">;
}

/** Whether a run may take the lock from this record; waits until the holder has proven to be silent, where that matters. */
export async function isFree(record: LeaseRecord, options: LockOptions): Promise<boolean> {
    if (record.holder === "") return true;
    if (parseHolder(record.holder) === undefined) return false;
    const mayGo = options.borrows === true || lenderOf(record, options) === "";
    if (!mayGo || isDead(record.holder, options)) return mayGo;
    const { store, clock, watch = { clock, report: () => undefined } } = options;
    return staysSilent(record, { store, ...watch });
}

/**
 * The run that somebody has to see to before the lock is anybody's, once the holder is dead; empty for none. Whoever takes the lock
 * meanwhile has borrowed it from that run, and so had a holder that died before it could give it back.
 */
export function lenderOf({ holder, lender }: LeaseRecord, options: LockOptions): string {
    return [holder, lender].find((claim) => !isOver(claim, options)) ?? "";
}

/** Whether nobody has to see to anything of this holder's run, once its process is dead. */
function isOver(holder: string, options: LockOptions): boolean {
    const runId = parseHolder(holder)?.runId;
    if (runId === undefined) return holder === "";
    // One that was killed after its last journal entry, before it gave up the lock, has left nothing to be resumed.
    return isPlanning(holder) || runId === options.holder.runId || options.hasEnded(runId);
}

/** Its process has ended on this machine. Of others nothing is known. */
function isDead(text: string, { holder, isAlive }: LockOptions): boolean {
    const other = parseHolder(text);
    // A process with our own id was another one.
    return other?.machine === holder.machine && (other.pid === holder.pid || !isAlive(other.pid));
}

/** Says who has it, and what to do. */
export function held(record: LeaseRecord, options: LockOptions): LockHeldError {
    const { acquiredAt, renewedAt } = record;
    // A borrower only has to end; what is in the way then is the run that has lent it.
    const holder = (options.borrows !== true && lenderOf(record, options)) || record.holder;
    const heard = `last renewed at ${renewedAt.toISOString()}`;
    const seen = isDead(holder, options)
        ? `it is no longer running, ${heard}`
        : `wait until it has finished, then run again; if it is no longer running (${heard}, by its own clock)`;
    const run = parseHolder(holder)?.runId ?? "ID";
    const next = `run \`quorate resume\` or \`quorate abort\` on its machine, or, if that machine is permanently lost, \`quorate unlock --run ${run}\``;
    return new LockHeldError(holder, acquiredAt, `${seen}: ${next}`);
}
