import { NoAnswerError } from "../../ports/apiErrors";
import { systemClock } from "../../base/clock";
import type { Io } from "../../base/io";
import { LockHeldError, LockLostError } from "../../base/errors";
import { machineName } from "../../base/machineName";
import { operatorName } from "../../base/operator";
import { interruptibleClock, StopRequest } from "../../base/stopRequest";
import { isUpRun, type LeaseRecord, type LockHolder, parseHolder, type RunLease } from "../../ports/runStore";
import { hasEnded } from "../journal/runFolder";
import type { LockOptions } from "./lockClaim";
import { RunLock } from "./runLock";
import { isAlive } from "../../base/isAlive";

/** The run for which a process takes the lock. */
export interface Purpose extends Pick<LockOptions, "isInOutage" | "isTransient" | "borrows"> {
    readonly runId: string;
    /** The directory of all runs on this machine. */
    runs(): string;
    /** Whether the run is new: it has changed nothing yet. */
    readonly isNew: boolean;
    /** Aborts the wait for another holder. */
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

/** This process as a lock holder. */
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

/** The interval between attempts while another step of `pulumi up` holds the lock. */
const POLL_MILLISECONDS = 1000;
/** Longer than the API is down while another step removes a control plane. */
const NO_API_MILLISECONDS = 60_000;

/**
 * Takes the cluster lock for a step of `pulumi up`. It waits for other steps, such as host removals, but not for any
 * other run. It borrows the lock from a run that has stopped half-way: the host being removed may be why that run
 * stopped, and `quorate resume` then skips it.
 * @throws LockHeldError naming another maintenance run
 * @throws InterruptedError if it is stopped while it waits
 */
export async function lockForPulumiStep(store: RunLease, purpose: Purpose, io: Io): Promise<RunLock> {
    const clock = interruptibleClock(systemClock, purpose.stop, () => true);
    let apiDownSince: number | undefined;
    for (;;) {
        try {
            return await takeLock(store, { ...purpose, borrows: true }, io);
        } catch (error) {
            // The step that holds the lock may be removing a control plane.
            if (error instanceof NoAnswerError) apiDownSince ??= clock.monotonic();
            else if (error instanceof LockHeldError && isUpRun(parseHolder(error.holder)?.runId ?? ""))
                apiDownSince = undefined;
            else throw error;
            if (apiDownSince !== undefined && clock.monotonic() - apiDownSince > NO_API_MILLISECONDS) throw error;
            await clock.pause(POLL_MILLISECONDS);
        }
    }
}

const INTERVAL_MILLISECONDS = 5000;

/**
 * Renews a lock in the background until the returned function is called. A failed renewal is retried at the next
 * interval; `guard` verifies the lock itself before any change.
 */
export function keepRenewing(lock: RunLock): () => void {
    let timer: NodeJS.Timeout | undefined;
    const schedule = () => {
        timer = setTimeout(() => void lock.renew().then(schedule, onError), INTERVAL_MILLISECONDS).unref();
    };
    const onError = (error: unknown) => {
        if (!(error instanceof LockLostError)) schedule();
    };
    schedule();
    return () => clearTimeout(timer);
}
