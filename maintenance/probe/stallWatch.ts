import { preciseNow } from "./preciseClock";
import type { Pause } from "./reportShape";
import { type Moment, stallTracker, TICK } from "./stallTracker";

/** Detects stalls of this process, during which it measures nothing. */
export interface StallWatch {
    moment(): Moment;
    /** Stops watching and returns the stalls, in order. */
    stop(): Pause[];
}

/** Starts watching the event loop for stalls: CPU starvation, blocking, SIGSTOP or a suspended machine. */
export function watchStalls(): StallWatch {
    const found = stallTracker(preciseNow());
    const timer = setInterval(() => found.tick(preciseNow()), TICK);
    return {
        moment: () => found.moment(preciseNow()),
        stop() {
            clearInterval(timer);
            found.tick(preciseNow());
            return [...found.stalls];
        },
    };
}

/** The current moment, for requests that are sent without stall tracking. */
export function unwatched(): Moment {
    const at = preciseNow();
    return { at, awake: at };
}
