/** The source of time. It is an interface so that tests need not wait. */
export interface Clock {
    /** Wall-clock time, for people and other machines. It jumps when the clock is corrected, and after a suspend. */
    now(): Date;
    /**
     * Whole milliseconds since an arbitrary start, for timeouts and durations. Clock corrections do not affect it. On
     * Linux it does not advance during a suspend (CLOCK_MONOTONIC in clock_gettime(2)).
     */
    monotonic(): number;
    pause(milliseconds: number): Promise<void>;
}

/** The real clock. */
export const systemClock: Clock = {
    now: () => new Date(),
    monotonic: () => Math.floor(performance.now()),
    pause: (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
};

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
