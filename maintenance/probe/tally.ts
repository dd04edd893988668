import { RECOVERY } from "./announcedOutages";
import { Histogram } from "./percentiles";
import type { Sample } from "./sample";
import type { Target } from "./target";
import { TargetTally } from "./targetTally";
import { Timeline } from "./timeline";

/** A conclusive request can be sent late, wait out a stall and time out, each within one timeout. One more is a margin. */
const TIMEOUTS_IN_FLIGHT = 4;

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
        let own = this.byTarget.get(target);
        if (own === undefined) {
            own = new TargetTally(RECOVERY.atMost + TIMEOUTS_IN_FLIGHT * this.timeout);
            this.byTarget.set(target, own);
        }
        return own;
    }
}
