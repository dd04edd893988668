import { Histogram } from "./percentiles";
import type { ProbeReport, TimelineSeries } from "./reportShape";
import { isFailure, latencyOf, type Sample } from "./sample";
import type { Target } from "./target";
import { RECOVERY, TargetTally } from "./targetTally";

/** A conclusive request can be sent late, wait out a stall and time out, each within one timeout. One more is a margin. */
const TIMEOUTS_IN_FLIGHT = 4;

const FIRST_WIDTH_MS = 250;
const MOST_SPANS = 400;

interface Bucket {
    readonly latencies: Histogram;
    failed: number;
}

const emptyBucket = (): Bucket => ({ latencies: new Histogram(2), failed: 0 });

/** Counts and latencies over time, in at most 400 buckets, whose width doubles as the run gets longer. */
class Timeline {
    private width = FIRST_WIDTH_MS;
    private readonly groups: Record<TimelineSeries["group"], (Bucket | undefined)[]> = { ingress: [], api: [] };

    /** @param start milliseconds since 1970 */
    constructor(private readonly start: number) {}

    add(sample: Sample): void {
        this.cover(sample.planned);
        const buckets = this.groups[sample.kind === "ingress" ? "ingress" : "api"];
        const index = Math.max(0, Math.floor((sample.planned - this.start) / this.width));
        buckets[index] ??= emptyBucket();
        buckets[index].latencies.add(latencyOf(sample));
        if (isFailure(sample)) buckets[index].failed += 1;
    }

    /** Samples after the end count in the last bucket. */
    until(end: number): ProbeReport["timeline"] {
        this.cover(end);
        const spans = Math.ceil(Math.max(1, end - this.start) / this.width);
        const groups = (["ingress", "api"] as const).filter((group) => this.groups[group].length > 0);
        return {
            width: this.width,
            series: groups.map((group) => {
                const buckets = regrouped(this.groups[group], (index) => Math.min(index, spans - 1));
                const all = Array.from({ length: spans }, (_, index) => buckets[index] ?? emptyBucket());
                const figures = all.map(({ latencies }) => latencies.percentiles());
                return {
                    group,
                    sent: all.map(({ latencies }) => latencies.count),
                    failed: all.map(({ failed }) => failed),
                    median: figures.map(({ p50 }) => p50),
                    worst: figures.map(({ max }) => max),
                };
            }),
        };
    }

    private cover(time: number): void {
        for (; time - this.start > MOST_SPANS * this.width; this.width *= 2)
            for (const group of ["ingress", "api"] as const)
                this.groups[group] = regrouped(this.groups[group], (index) => Math.floor(index / 2));
    }
}

/** What the verdict and the report need of a measurement's samples, updated as they come. */
export class Tally {
    /** How late requests were sent. */
    readonly lag = new Histogram(3);
    /** Of the counted targets. */
    readonly timeline: Timeline;
    private readonly counted: ReadonlySet<string>;
    private readonly byTarget = new Map<string, TargetTally>();

    /**
     * @param start milliseconds since 1970
     * @param timeout of a request, in milliseconds
     */
    constructor(
        targets: readonly Target[],
        start: number,
        private readonly timeout: number,
    ) {
        this.timeline = new Timeline(start);
        this.counted = new Set(targets.filter(({ counted }) => counted).map(({ name }) => name));
    }

    add(sample: Sample): void {
        this.of(sample.target).add(sample);
        this.lag.add(Math.max(0, sample.start - sample.planned));
        if (this.counted.has(sample.target)) this.timeline.add(sample);
    }

    of(target: string): TargetTally {
        const recent = RECOVERY.atMost + TIMEOUTS_IN_FLIGHT * this.timeout;
        return this.byTarget.getOrInsertComputed(target, () => new TargetTally(recent));
    }
}

function regrouped(buckets: readonly (Bucket | undefined)[], newIndex: (index: number) => number): Bucket[] {
    const result: Bucket[] = [];
    for (const [index, bucket] of buckets.entries()) {
        if (bucket === undefined) continue;
        const sum = result[newIndex(index)] ?? emptyBucket();
        result[newIndex(index)] = sum;
        sum.latencies.merge(bucket.latencies);
        sum.failed += bucket.failed;
    }
    return result;
}
