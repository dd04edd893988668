import type { Clock } from "./clock";
import { InterruptedError } from "./errors";

/** A request to stop a run, from the operator or after a failure. It cannot be withdrawn. */
export class StopRequest {
    private firstReason: string | undefined;

    /** Why the run should stop; undefined if no stop was requested. */
    get reason(): string | undefined {
        return this.firstReason;
    }

    /** Requests the stop. Only the first reason is kept. */
    request(reason: string): void {
        this.firstReason ??= reason;
    }

    /** @throws InterruptedError if a stop was requested */
    check(): void {
        if (this.firstReason !== undefined) throw new InterruptedError(this.firstReason);
    }
}

/**
 * A clock whose `pause` throws InterruptedError after a stop request, which aborts any polling loop.
 * @param canRollBack false after the point of no return, when waits must run to completion
 */
export function interruptibleClock(clock: Clock, stop: StopRequest, canRollBack: () => boolean): Clock {
    const check = () => {
        if (canRollBack()) stop.check();
    };
    return {
        now: () => clock.now(),
        monotonic: () => clock.monotonic(),
        async pause(milliseconds) {
            check();
            await clock.pause(milliseconds);
            check();
        },
    };
}
