import type { Clock } from "../../base/clock";
import type { LeaseRecord, RunLease } from "../../ports/runStore";

const POLL_MILLISECONDS = 1000;

/** What is needed to watch a Lease for renewals. */
export interface SilenceWatch {
    readonly store: Pick<RunLease, "read">;
    readonly clock: Clock;
    /** Receives one line with the holder and the maximum wait. */
    report(line: string): void;
}

/**
 * Whether a lock's holder has stopped renewing it: the Lease stays unchanged for its whole duration, counted from now.
 * Its timestamps come from another machine's clock, so they are ignored, as in client-go's leader election
 * (`observedTime` in tools/leaderelection/leaderelection.go). Seconds are counted in polls, so a clock jump or a
 * suspend of this machine, which may be the holder's too, adds at most one.
 * @throws Error if no API server responds, because the holder could not renew the Lease either
 */
export async function staysUnrenewed(found: LeaseRecord, { store, clock, report }: SilenceWatch): Promise<boolean> {
    const { holder, durationSeconds, resourceVersion } = found;
    report(`the lock is held by ${holder}; watching for up to ${durationSeconds} s whether it is still renewed`);
    for (let second = 0; second < durationSeconds; second++) {
        await clock.pause(POLL_MILLISECONDS);
        if ((await store.read())?.resourceVersion !== resourceVersion) return false;
    }
    return true;
}
