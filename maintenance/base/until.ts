import { Duration } from "../../model/duration";
import type { Clock } from "./clock";

/** A condition to poll. */
export interface Wait<T> {
    /** Completes the message "timed out waiting for ...". */
    readonly what: string;
    readonly deadline: Duration;
    /** The pause between two observations; 1 s by default. */
    readonly interval?: Duration;
    readonly clock: Clock;
    observe(): Promise<T>;
    satisfied(value: T): boolean;
    /** Describes an observation, for progress lines and for the timeout error. */
    describe(value: T): string;
    /** Called with each description that differs from the one before, and with one that lasts every {@link REPEAT}. */
    readonly report?: (line: string) => void;
}

/** A display shows a host's last line, which may be of another wait that has ended since. */
const REPEAT = Duration.seconds(20);

/** A wait has timed out. The message ends with the last observation. */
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
 * If the deadline passed while the process was stopped or suspended, polling continues for this long, because the first
 * attempts may use connections that have closed meanwhile.
 */
export const AFTER_SLEEP = Duration.seconds(10);

/**
 * Polls until the condition holds, and returns that observation. An observation that throws aborts the wait. The
 * deadline uses the monotonic clock, so a clock correction neither shortens nor extends it. If it passes between two
 * observations, polling continues once for {@link AFTER_SLEEP}.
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
    let last = { description: "", at: Infinity };
    for (;;) {
        const value = await wait.observe();
        if (wait.satisfied(value)) return value;
        const description = wait.describe(value);
        const now = wait.clock.monotonic();
        if (description !== last.description || now - last.at >= REPEAT.milliseconds) {
            wait.report?.(description);
            last = { description, at: now };
        }
        if (now > deadline && end === deadline) end = now + AFTER_SLEEP.milliseconds;
        if (now + interval.milliseconds > end) return atDeadline(value, description);
        await wait.clock.pause(interval.milliseconds);
    }
}
