import type { ApiChild } from "./apiChild";
import type { Traffic } from "./apiProcess";

/** What one piece of work has taken. */
export interface Time {
    /** Milliseconds of processor time, the kernel's part included. */
    readonly processor: number;
    /** Milliseconds that passed. */
    readonly wall: number;
}

/** The same, and what it has read. */
export interface Cost extends Time, Traffic {
    /** The peak resident set in MiB; only for work that is a whole process. */
    readonly memory?: number;
}

/** Does it once, in this process. */
export async function costOf(api: ApiChild, work: () => Promise<unknown>): Promise<Cost> {
    await api.traffic();
    return { ...(await timeOf(work)), ...(await api.traffic()) };
}

/** The same without what it has read. */
export async function timeOf(work: () => Promise<unknown>): Promise<Time> {
    const [processor, start] = [process.cpuUsage(), performance.now()];
    await work();
    const { user, system } = process.cpuUsage(processor);
    return { processor: (user + system) / 1000, wall: performance.now() - start };
}
