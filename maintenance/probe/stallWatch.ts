import { preciseNow } from "./preciseClock";
import type { Pause } from "./reportShape";
import { type Moment, stallTracker, TICK } from "./stallTracker";

/** Notices when this process itself stands still, because then it cannot notice anything else. */
export interface StallWatch {
    moment(): Moment;
    /** Ends the watch and returns the stalls, in order. */
    stop(): Pause[];
}

/** Starts watching the event loop: starved, blocked, stopped, or on a machine that was suspended. */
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

/** For requests that are made while nobody watches. */
export function unwatched(): Moment {
    const at = preciseNow();
    return { at, awake: at };
}
