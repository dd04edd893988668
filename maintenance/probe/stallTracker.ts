import type { Pause } from "./reportShape";

/** A point in time, and how long this process had been able to act until then. Only differences of `awake` mean anything. */
export interface Moment {
    /** Milliseconds since 1970. */
    readonly at: number;
    /** Milliseconds. */
    readonly awake: number;
}

/** Tells the time of the prober's own standstills from the time that the cluster had. */
export interface StallTracker {
    /** To be called every `TICK` milliseconds, by the event loop that is watched. */
    tick(now: number): void;
    /** Knows of a standstill that has just ended before the next tick does. */
    moment(now: number): Moment;
    readonly stalls: readonly Pause[];
}

/** How often the event loop must come by, in milliseconds. */
export const TICK = 20;
/** Shorter delays are part of any busy machine. */
const WORTH_TELLING = 100;

/** @param start milliseconds since 1970 */
export function stallTracker(start: number): StallTracker {
    const stalls: Pause[] = [];
    let last = start;
    let lost = 0;
    const late = (now: number) => (now - last - TICK >= WORTH_TELLING ? now - last - TICK : 0);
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

/** Milliseconds between two moments in which the process stood still. */
export function stalledBetween(from: Moment, to: Moment): number {
    return Math.max(0, Math.round((to.at - from.at - (to.awake - from.awake)) * 10) / 10);
}
