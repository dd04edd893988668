import type { Sample } from "./sample";

/** What a sequential probe, with one request at a time, would have reported. */
export interface ClosedLoopFigure {
    readonly target: string;
    readonly requests: number;
    readonly failed: number;
}

/** Milliseconds between a response and the next request. */
const PAUSE = 1000;

/**
 * Replays the samples of new connections as a closed loop: send, wait for the response, pause for a second, repeat.
 * Availability is often measured that way, but it hides outages, because it sends less while requests hang. It is
 * reported for comparison only.
 */
export function closedLoop(target: string, samples: readonly Sample[]): ClosedLoopFigure {
    let requests = 0;
    let failed = 0;
    let next = -Infinity;
    for (const sample of samples.toSorted((left, right) => left.planned - right.planned)) {
        if (sample.planned < next) continue;
        requests += 1;
        if (!sample.ok) failed += 1;
        next = sample.end + PAUSE;
    }
    return { target, requests, failed };
}
