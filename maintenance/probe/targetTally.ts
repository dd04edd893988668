import { closedLoop, type ClosedLoop } from "./closedLoop";
import { decisiveSamples } from "./decisiveSamples";
import { LOCAL_FAILURES } from "./failureClass";
import { Histogram } from "./percentiles";
import { latencyOf, type Sample } from "./sample";

/** How often old samples are dropped, in milliseconds of planned time. */
const PRUNE_EVERY_MS = 10_000;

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
