import type { Sample } from "./sample";

/** What a sequential probe, with one request at a time, would have reported. */
export interface ClosedLoop {
    readonly requests: number;
    readonly failed: number;
    /** When it would send its next request. */
    readonly next: number;
}

/** Milliseconds between a response and the next request. */
const PAUSE = 1000;

/**
 * Replays the samples of new connections as a closed loop: send, wait for the response, pause for a second, repeat.
 * Availability is often measured that way, but it hides outages, because it sends less while requests hang. It is
 * reported for comparison only.
 * @param earlier the replay to continue; samples that it has seen are skipped
 */
export function closedLoop(samples: readonly Sample[], earlier?: ClosedLoop): ClosedLoop {
    let { requests, failed, next } = earlier ?? { requests: 0, failed: 0, next: -Infinity };
    for (const sample of samples.toSorted((left, right) => left.planned - right.planned)) {
        if (sample.planned < next) continue;
        requests += 1;
        if (!sample.ok) failed += 1;
        next = sample.end + PAUSE;
    }
    return { requests, failed, next };
}
