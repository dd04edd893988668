import { isConclusive, type Sample } from "../../../../maintenance/probe/sample";
import { type Moment, stallTracker, stalledBetween, TICK } from "../../../../maintenance/probe/stallWatch";
import { sample } from "./probeSamples";

/** A start and an end time, in milliseconds. */
export type Span = readonly [number, number];

/** A simulated cluster, and a machine that occasionally stalls the prober. Times are in milliseconds. */
export interface World {
    readonly stalls: readonly Span[];
    /** Requests that arrive during this span get no response. */
    readonly outage: Span;
    /** The cluster's latency for all other requests. */
    readonly latency: number;
}

/** What the prober has measured in 20 s, and the true figures. */
export interface Measured {
    readonly samples: readonly Sample[];
    /** Requests that got no response. */
    readonly unanswered: number;
    readonly missed: number;
}

export const TIMEOUT = 1000;
export const LATEST = 500;
export const INTERVAL = 50;
const RUN = 20_000;
const STEP = 5;

interface UnderWay {
    readonly planned: number;
    readonly start: Moment;
    readonly answered: number;
}

const within = (time: number, [from, to]: Span) => time >= from && time < to;

/**
 * An event loop that runs late after a stall, in the worst order: timeouts first, then its clock tick, then responses.
 */
export function starvedProber({ stalls, outage, latency }: World): Measured {
    const watch = stallTracker(0);
    const samples: Sample[] = [];
    let inProgress: UnderWay[] = [];
    let [next, lastTick, missed, unanswered] = [0, 0, 0, 0];
    const settle = (request: UnderWay, now: number, ok: boolean) => {
        const end = watch.moment(now);
        const [start, stalled] = [request.start.at, stalledBetween(request.start, end)];
        const outcome = { start, end: now, stalled, ok, error: ok ? null : ("timeout" as const) };
        samples.push(sample({ planned: request.planned, ...outcome, judged: isConclusive(outcome, TIMEOUT) }));
        inProgress = inProgress.filter((other) => other !== request);
    };
    for (let now = 0; now < RUN || inProgress.length > 0; now += STEP) {
        if (stalls.some((stall) => within(now, stall))) continue;
        for (const request of inProgress) {
            if (watch.moment(now).awake - request.start.awake >= TIMEOUT) settle(request, now, false);
        }
        if (now - lastTick >= TICK) watch.tick((lastTick = now));
        for (const request of inProgress) if (request.answered <= now) settle(request, now, true);
        for (; next <= now && next < RUN; next += INTERVAL) {
            if (now - next > LATEST) {
                missed += 1;
                continue;
            }
            const lost = within(now, outage);
            if (lost) unanswered += 1;
            inProgress.push({ planned: next, start: watch.moment(now), answered: lost ? Infinity : now + latency });
        }
    }
    return { samples, unanswered, missed };
}
