import { LOCAL_FAILURES } from "./failureClass";
import { Histogram } from "./percentiles";
import { isFailure, latencyOf, type Sample } from "./sample";

/**
 * Milliseconds for which a route may still fail once the workload of an announced outage is ready: until its first
 * success and a little longer, because proxies learn of a pod one by one and clients have to reconnect.
 */
export const RECOVERY = { afterSuccess: 5000, atMost: 60_000 };

/** How often old samples are dropped, in milliseconds of planned time. */
const PRUNE_EVERY_MS = 10_000;

/** What a sequential probe, with one request at a time, would have reported. */
interface ClosedLoop {
    readonly requests: number;
    readonly failed: number;
    /** When it would send its next request. */
    readonly next: number;
}

/** Milliseconds between a response and the next request. */
const PAUSE = 1000;

/** The running totals of one target. Memory grows with its failures, but not with its other requests. */
export class TargetTally {
    sent = 0;
    ok = 0;
    failed = 0;
    retried = 0;
    /** The message of the first request that failed on the prober's own machine. */
    localFailure: string | undefined;
    /** The conclusive requests by status code, or by failure class if they have none. */
    readonly answers = new Map<string, number>();
    /** Of the conclusive requests. */
    readonly latencies = new Histogram(3);
    /** All recent samples, and the {@link decisiveSamples} before them, in no particular order. */
    samples: Sample[] = [];
    private replayed: ClosedLoop | undefined;
    private prunedAt = -Infinity;

    /** @param recent for how many milliseconds all samples are kept */
    constructor(private readonly recent: number) {}

    add(sample: Sample): void {
        this.sent += 1;
        if (sample.retriedOnFreshConnection) this.retried += 1;
        if (sample.error !== null && LOCAL_FAILURES.includes(sample.error)) this.localFailure ??= sample.detail;
        if (sample.judged) {
            this[sample.ok ? "ok" : "failed"] += 1;
            const answer = answerOf(sample);
            this.answers.set(answer, (this.answers.get(answer) ?? 0) + 1);
            this.latencies.add(latencyOf(sample));
        }
        this.samples.push(sample);
        if (sample.planned - this.prunedAt >= PRUNE_EVERY_MS) this.prune(sample.planned);
    }

    /** What a sequential probe would have seen, up to a planned time. */
    closedLoop(before = Infinity): ClosedLoop {
        return closedLoop(
            this.samples.filter(({ judged, planned }) => judged && planned < before),
            this.replayed,
        );
    }

    private prune(now: number): void {
        this.prunedAt = now;
        this.samples.sort((left, right) => left.planned - right.planned);
        this.replayed = this.closedLoop(now - this.recent);
        this.samples = decisiveSamples(this.samples, now - this.recent);
    }
}

function answerOf({ error, status, fellBack }: Sample): string {
    const outcome = error === null || error === "status" ? String(status ?? "seen") : error;
    return fellBack ? `${outcome} over HTTP/1.1` : outcome;
}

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

/**
 * Drops the samples before `cutoff` that cannot change a verdict, whatever events are learned later. What remains is
 * each failure, the success that ended its outage on its connection, and the last success that is early enough to show
 * that the application had recovered from an announced outage before it.
 * @param samples of one target, by planned time
 */
function decisiveSamples(samples: readonly Sample[], cutoff: number): Sample[] {
    const successes = samples.filter(({ ok }) => ok);
    const needed = new Set<Sample | undefined>();
    const failingChannels = new Set<number>();
    let early = 0;
    for (const sample of samples) {
        if (isFailure(sample)) {
            failingChannels.add(sample.channel);
            while ((successes[early]?.planned ?? Infinity) + RECOVERY.afterSuccess <= sample.planned) early += 1;
            needed.add(successes[early - 1]);
        } else if (sample.judged && failingChannels.delete(sample.channel)) needed.add(sample);
    }
    return samples.filter((sample) => sample.planned >= cutoff || isFailure(sample) || needed.has(sample));
}
