import { Duration } from "../../model/duration";
import type { Clock } from "./clock";

/** A condition that is asked again until it holds. */
export interface Wait<T> {
    /** What is waited for, as the end of "timed out waiting for". */
    readonly what: string;
    readonly deadline: Duration;
    /** Pause between two observations; 1 s when left out. */
    readonly interval?: Duration;
    readonly clock: Clock;
    observe(): Promise<T>;
    satisfied(value: T): boolean;
    /** The observation in words: progress while waiting, and the reason when the deadline passes. */
    describe(value: T): string;
    /** Called with each description that differs from the one before. */
    readonly report?: (line: string) => void;
}

/** A condition did not come true in time. Its message ends with what was seen last. */
export class DeadlineError extends Error {
    constructor(
        readonly what: string,
        readonly lastObservation: string,
        deadline: Duration,
    ) {
        super(`timed out after ${deadline} waiting for ${what}; last seen: ${lastObservation}`);
        this.name = "DeadlineError";
    }
}

/**
 * Who was stopped, or slept, until the time was over looks on for so long: the first looks may meet connections that have ended
 * meanwhile.
 */
export const AFTER_SLEEP = Duration.seconds(10);

/**
 * Observes until the condition holds and returns that observation. An observation that throws ends the wait. The deadline is
 * one of time that has passed for this machine: a corrected clock neither ends a wait nor prolongs it. No wait ends because
 * nobody looked: one whose deadline has passed in between goes on for a few looks.
 * @throws DeadlineError with the last observation
 */
export function until<T>(wait: Wait<T>): Promise<T> {
    return poll(wait, (_, description) => {
        throw new DeadlineError(wait.what, description, wait.deadline);
    });
}

/** Like {@link until}, but returns the last observation when the deadline passes. Only `report` needs `describe`. */
export function untilOrLast<T>(wait: Omit<Wait<T>, "what" | "describe"> & Partial<Wait<T>>): Promise<T> {
    return poll({ describe: () => "", ...wait }, (value) => value);
}

async function poll<T>(wait: Omit<Wait<T>, "what">, atDeadline: (value: T, description: string) => T): Promise<T> {
    const interval = wait.interval ?? Duration.seconds(1);
    const deadline = wait.clock.monotonic() + wait.deadline.milliseconds;
    let end = deadline;
    let last = "";
    for (;;) {
        const value = await wait.observe();
        if (wait.satisfied(value)) return value;
        const description = wait.describe(value);
        if (description !== last) wait.report?.(description);
        last = description;
        const now = wait.clock.monotonic();
        if (now > deadline && end === deadline) end = now + AFTER_SLEEP.milliseconds;
        if (now + interval.milliseconds > end) return atDeadline(value, description);
        await wait.clock.pause(interval.milliseconds);
    }
}
