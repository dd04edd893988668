import type { ApiChild } from "./apiChild";
import type { Traffic } from "./apiProcess";

/** The time that a piece of work took. */
export interface Time {
    /** Milliseconds of CPU time, user and system. */
    readonly processor: number;
    /** Milliseconds that passed. */
    readonly wall: number;
}

/** Its time and its API traffic. */
export interface Cost extends Time, Traffic {
    /** The peak resident set in MiB; only for work that is a whole process. */
    readonly memory?: number;
}

/** Measures one run, in this process. */
export async function costOf(api: ApiChild, work: () => Promise<unknown>): Promise<Cost> {
    await api.traffic();
    return { ...(await timeOf(work)), ...(await api.traffic()) };
}

/** Like {@link costOf}, without the traffic. */
export async function timeOf(work: () => Promise<unknown>): Promise<Time> {
    const [processor, start] = [process.cpuUsage(), performance.now()];
    await work();
    const { user, system } = process.cpuUsage(processor);
    return { processor: (user + system) / 1000, wall: performance.now() - start };
}
