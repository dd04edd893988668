import type { Clock } from "../../base/clock";
import type { LeaseRecord, RunLease } from "../../cluster/runStore";

const LOOK_MILLISECONDS = 1000;

/** Who watches a lock, and how. */
export interface SilenceWatch {
    readonly store: Pick<RunLease, "read">;
    readonly clock: Clock;
    /** Told what is waited for, and how long at most. */
    report(line: string): void;
}

/**
 * Whether a lock's holder has gone silent: the record stands unchanged, from now on, for as long as it lives without renewal.
 * The times in it are of another machine's clock and prove nothing (client-go's leader election judges alike:
 * `observedTime` in tools/leaderelection/leaderelection.go). Seconds are counted by looks, so that a clock that jumps, or a
 * sleep of this machine, which may be the holder's too, adds one at most.
 * @throws Error when no API server answers: a holder could not renew it either
 */
export async function staysSilent(found: LeaseRecord, { store, clock, report }: SilenceWatch): Promise<boolean> {
    const { holder, durationSeconds, resourceVersion } = found;
    report(`the lock is held by ${holder}; watching for up to ${durationSeconds} s whether it is still renewed`);
    for (let second = 0; second < durationSeconds; second++) {
        await clock.pause(LOOK_MILLISECONDS);
        if ((await store.read())?.resourceVersion !== resourceVersion) return false;
    }
    return true;
}
