import { setTimeout } from "node:timers/promises";
import { systemClock, type Clock } from "../../maintenance/base/clock";

/** The system clock, whose pauses throw an AbortError when the signal fires. */
export function abortableClock(signal: AbortSignal): Clock {
    return { ...systemClock, pause: (milliseconds) => setTimeout(milliseconds, undefined, { signal }) };
}
