import type { Clock } from "../../maintenance/base/clock";
import { NOW } from "./sampleFacts";

export interface FakeClock extends Clock {
    /** Moves only the wall clock, as a clock correction or a suspend does. */
    correct(milliseconds: number): void;
}

/** A fake clock: a pause advances the time and returns immediately. */
export function fakeClock(start: Date = NOW): FakeClock {
    let now = start.getTime();
    let passed = 0;
    return {
        now: () => new Date(now),
        monotonic: () => passed,
        pause(milliseconds) {
            now += milliseconds;
            passed += milliseconds;
            return Promise.resolve();
        },
        correct(milliseconds) {
            now += milliseconds;
        },
    };
}
