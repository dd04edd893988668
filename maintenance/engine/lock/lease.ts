import { NoAnswerError } from "../../adapters/kubernetes/apiCaller";
import { systemClock } from "../../base/clock";
import type { Io } from "../../base/io";
import { LockHeldError, LockLostError } from "../../base/lockErrors";
import { machineName } from "../../base/machineName";
import { operatorName } from "../../base/operator";
import { interruptibleClock, StopRequest } from "../../base/stopRequest";
import { type LockHolder, parseHolder } from "../../cluster/lockHolder";
import type { LeaseRecord, RunLease } from "../../cluster/runStore";
import { isUpRun } from "../../cluster/upRun";
import { hasEnded } from "../journal/runEnded";
import type { LockOptions } from "./lockClaim";
import { RunLock } from "./runLock";

/** What a process wants to do under the lock. */
export interface Purpose extends Pick<LockOptions, "isInOutage"> {
    readonly runId: string;
    /** Folder of all runs on this machine. */
    runs(): string;
    /** Whether the run is new: it has changed nothing yet. */
    readonly isNew: boolean;
    /** Whether it never leaves anything to resume. */
    readonly isTransient?: boolean;
    /** Whether it may go on beside what a run has left that stopped half-way. */
    readonly borrows?: boolean;
    /** Ends the wait for another holder. */
    readonly stop: StopRequest;
}

/** Takes the cluster's lock for this process. @throws LockHeldError, InterruptedError */
export function takeLock(
    store: RunLease,
    { runId, runs, isNew, isTransient = false, borrows = false, stop, isInOutage }: Purpose,
    { stderr }: Io,
): Promise<RunLock> {
    return RunLock.acquire({
        store,
        clock: systemClock,
        holder: ownHolder(runId),
        isPlanning: isNew,
        isTransient,
        borrows,
        isInOutage,
        isAlive,
        hasEnded: (other) => isUpRun(other) || hasEnded(runs(), other),
        watch: {
            clock: interruptibleClock(systemClock, stop, () => true),
            report: (line) => stderr.write(`quorate: ${line}\n`),
        },
    });
}

/** This process. */
export function ownHolder(runId: string): LockHolder {
    return { user: operatorName(process.env), machine: machineName(), pid: process.pid, runId };
}

/** Whether a lock names another process of this machine that is running. */
export function isAliveHere(text: string): boolean {
    const holder = parseHolder(text);
    return holder?.machine === machineName() && holder.pid !== process.pid && isAlive(holder.pid);
}

/** Whether a lock's holder was a process of this machine that is dead. */
export function isDeadHere(holder: { readonly machine: string; readonly pid: number }): boolean {
    return holder.machine === machineName() && !isAlive(holder.pid);
}

/** Whether a Lease's holder seems to be running. Only for advice, because it compares the clocks of two machines. */
export function seemsLive({ holder, renewedAt, durationSeconds }: LeaseRecord): boolean {
    const isRenewed = Math.abs(systemClock.now().getTime() - renewedAt.getTime()) <= durationSeconds * 1000;
    return isRenewed && (parseHolder(holder)?.machine === machineName() ? isAliveHere(holder) : holder !== "");
}

function isAlive(pid: number): boolean {
    try {
        process.kill(pid, 0);
        return true;
    } catch (error) {
        return (error as NodeJS.ErrnoException).code === "EPERM";
    }
}

/** Between two looks whether another part is over. */
const TURN_MILLISECONDS = 1000;
/** Longer than the API is down while another part takes a control plane away. */
const NO_API_MILLISECONDS = 60_000;

/**
 * Takes the lock of all maintenance for a part of `pulumi up`. Waits for other parts, such as hosts that leave, and for nobody else. A
 * run that stopped half-way lends it: a host that leaves may be the very reason, and `quorate resume` passes over it when it has left.
 * @throws LockHeldError naming a run of other maintenance
 * @throws InterruptedError when it is stopped while it waits
 */
export async function takeTurn(store: RunLease, purpose: Purpose, io: Io): Promise<RunLock> {
    const clock = interruptibleClock(systemClock, purpose.stop, () => true);
    let silentSince: number | undefined;
    for (;;) {
        try {
            return await takeLock(store, { ...purpose, borrows: true }, io);
        } catch (error) {
            // The part that has the lock may be taking a control plane away.
            if (error instanceof NoAnswerError) silentSince ??= clock.monotonic();
            else if (error instanceof LockHeldError && isPartOfUp(error)) silentSince = undefined;
            else throw error;
            if (silentSince !== undefined && clock.monotonic() - silentSince > NO_API_MILLISECONDS) throw error;
            await clock.pause(TURN_MILLISECONDS);
        }
    }
}

function isPartOfUp({ holder }: LockHeldError): boolean {
    return isUpRun(parseHolder(holder)?.runId ?? "");
}

const INTERVAL_MILLISECONDS = 5000;

/**
 * Renews a lock in the background until the returned function is called. Failures are left to the next attempt, and in
 * the end to `guard`, which asks again itself.
 */
export function keepRenewing(lock: RunLock): () => void {
    let timer: NodeJS.Timeout | undefined;
    const schedule = () => {
        timer = setTimeout(() => void lock.renew().then(schedule, again), INTERVAL_MILLISECONDS).unref();
    };
    const again = (error: unknown) => {
        if (!(error instanceof LockLostError)) schedule();
    };
    schedule();
    return () => clearTimeout(timer);
}
