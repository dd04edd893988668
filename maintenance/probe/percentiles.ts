import type { TargetReport } from "./reportShape";

/** Buckets cover up to 10^8 tenths of a millisecond, almost three hours. The last one takes the rest. */
const DECADES = 8;

/** Counts durations in a fixed amount of memory, cut to a number of significant digits. The maximum is exact. */
export class Histogram {
    count = 0;
    private max = 0;
    private readonly buckets: Uint32Array;
    /** The first buckets are a tenth of a millisecond wide; each decade above them has nine tenths as many. */
    private readonly exact: number;

    constructor(digits: number) {
        this.exact = 10 ** digits;
        this.buckets = new Uint32Array(this.exact + (DECADES - digits) * 0.9 * this.exact);
    }

    add(milliseconds: number): void {
        let [index, leading] = [0, Math.round(milliseconds * 10)];
        for (; leading >= this.exact; leading = Math.floor(leading / 10)) index += 0.9 * this.exact;
        const bucket = Math.min(index + leading, this.buckets.length - 1);
        this.buckets[bucket] = (this.buckets[bucket] ?? 0) + 1;
        this.count += 1;
        this.max = Math.max(this.max, milliseconds);
    }

    /** Adds the values of a histogram with as many digits. */
    merge(other: Histogram): void {
        other.buckets.forEach((count, bucket) => (this.buckets[bucket] = (this.buckets[bucket] ?? 0) + count));
        this.count += other.count;
        this.max = Math.max(this.max, other.max);
    }

    /** By nearest rank, in milliseconds to a tenth; 0 where there was nothing to measure. */
    percentiles(): TargetReport["latency"] {
        return { p50: this.at(0.5), p95: this.at(0.95), p99: this.at(0.99), max: toTenth(this.max) };
    }

    private at(share: number): number {
        let left = Math.ceil(share * this.count);
        let [leading, scale] = [this.buckets.findIndex((count) => (left -= count) <= 0), 1];
        for (; leading >= this.exact; leading -= 0.9 * this.exact) scale *= 10;
        return (leading * scale) / 10;
    }
}

/** Rounds milliseconds to a tenth. */
export function toTenth(value: number): number {
    return Math.round(value * 10) / 10;
}
