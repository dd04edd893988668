import type { Pause } from "./reportShape";
import { preciseNow } from "./preciseClock";

/** A point in time, on the wall clock and on a clock that stops while this process is stalled. */
export interface Moment {
    /** Milliseconds since 1970. */
    readonly at: number;
    /** Milliseconds without stalls. Only differences are meaningful. */
    readonly awake: number;
}

/** Tracks stalls of the prober, so that they are not blamed on the cluster. */
interface StallTracker {
    /** The watched event loop must call this every `TICK` milliseconds. */
    tick(now: number): void;
    /** Includes a stall that has just finished, even before the next tick. */
    moment(now: number): Moment;
    readonly stalls: readonly Pause[];
}

/** The interval between ticks, in milliseconds. */
export const TICK = 20;
/** Shorter delays are normal on a busy machine. */
const MIN_STALL_MS = 100;

/** @param start milliseconds since 1970 */
export function stallTracker(start: number): StallTracker {
    const stalls: Pause[] = [];
    let last = start;
    let lost = 0;
    const late = (now: number) => (now - last - TICK >= MIN_STALL_MS ? now - last - TICK : 0);
    return {
        tick(now) {
            const milliseconds = late(now);
            if (milliseconds > 0) stalls.push({ at: last + TICK, milliseconds: Math.round(milliseconds) });
            lost += milliseconds;
            last = now;
        },
        moment: (now) => ({ at: now, awake: now - lost - late(now) }),
        stalls,
    };
}

/** How long the process was stalled between two moments, in milliseconds. */
export function stalledBetween(from: Moment, to: Moment): number {
    return Math.max(0, Math.round((to.at - from.at - (to.awake - from.awake)) * 10) / 10);
}

/**
 * A timeout that does not count time in which this process was stalled, since that delay is not the server's.
 * @param timeout milliseconds after `start`
 * @param expire called with the real elapsed milliseconds
 * @returns a function that cancels the timeout
 */
export function awakeTimeout(
    start: Moment,
    timeout: number,
    moment: () => Moment,
    expire: (elapsed: number) => void,
): () => void {
    const check = (): void => {
        const { at, awake } = moment();
        const left = timeout - (awake - start.awake);
        if (left > 0) timer = setTimeout(check, left);
        else expire(Math.round(at - start.at));
    };
    let timer = setTimeout(check, timeout);
    return () => clearTimeout(timer);
}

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
