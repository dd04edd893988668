/** One named part of a creation, in seconds since its clock started. */
export interface Phase {
    readonly name: string;
    readonly start: number;
    readonly end: number;
}

/** One creation of a cluster, measured. */
export interface Creation {
    /** Seconds from the start of the clock to the condition that ends it. */
    readonly seconds: number;
    /** Sorted by start. They may overlap, and need not cover the whole time. */
    readonly phases: readonly Phase[];
}

/** Measures the phases of a creation, from the time at which it is constructed. */
export class Stopwatch {
    private readonly phases: Phase[] = [];
    private readonly started: number;

    /** @param now a monotonic clock, in milliseconds */
    constructor(private readonly now: () => number = () => performance.now()) {
        this.started = now();
    }

    /** Seconds since the start. */
    elapsed(): number {
        return (this.now() - this.started) / 1000;
    }

    /** Runs one phase, and records its start and end. */
    async phase<T>(name: string, work: () => Promise<T>): Promise<T> {
        const start = this.elapsed();
        const result = await work();
        this.phases.push({ name, start, end: this.elapsed() });
        return result;
    }

    /** The clock's reading at the end of the last phase. */
    creation(): Creation {
        return { seconds: this.phases.at(-1)?.end ?? 0, phases: this.phases };
    }
}
