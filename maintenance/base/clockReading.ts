import type { Clock } from "./clock";

/** The monotonic time and the wall-clock time of one moment, in milliseconds. */
export interface ClockReading {
    readonly monotonic: number;
    readonly wall: number;
}

/** Reads both clocks. */
export function readClock(clock: Clock): ClockReading {
    return { monotonic: clock.monotonic(), wall: clock.now().getTime() };
}

/**
 * An upper bound on the milliseconds since a reading, for deciding whether something has expired. It uses both clocks,
 * because the monotonic clock stops during a suspend and the wall clock can be set back.
 */
export function ageOf(since: ClockReading, clock: Clock): number {
    const now = readClock(clock);
    return Math.max(now.monotonic - since.monotonic, now.wall - since.wall);
}
