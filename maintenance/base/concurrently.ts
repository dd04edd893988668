import pLimit from "p-limit";
import { errorLine } from "./errors";

/** Concurrent queries of one kind, so that hundreds of hosts overload neither the API server nor this machine. */
const PARALLEL_QUERIES = 20;

interface Answers<T> {
    readonly answers: Readonly<Record<string, T>>;
    /** The hosts whose query failed, with the reason. */
    readonly failed: Readonly<Record<string, string>>;
}

/** Queries these hosts concurrently. */
export async function queryEach<T>(hosts: readonly string[], query: (host: string) => Promise<T>): Promise<Answers<T>> {
    const answers: Record<string, T> = {};
    const failed: Record<string, string> = {};
    await pLimit(PARALLEL_QUERIES).map(hosts, async (name) => {
        try {
            answers[name] = await query(name);
        } catch (error) {
            failed[name] = errorLine(error);
        }
    });
    return { answers, failed };
}

/** Concurrent requests. Each further one would need a new connection, which costs more than the request itself. */
const PARALLEL_READS = 4;

/**
 * Runs a read for each input, a few at a time, and starts no more after a failure. The results keep the inputs' order.
 */
export async function readEach<T, Result>(
    inputs: readonly T[],
    read: (one: T) => Promise<Result>,
): Promise<readonly Result[]> {
    if (inputs.length <= PARALLEL_READS) return Promise.all(inputs.map(read));
    const limit = pLimit(PARALLEL_READS);
    try {
        return await Promise.all(inputs.map((one) => limit(() => read(one))));
    } finally {
        limit.clearQueue();
    }
}

/** Runs the same work on all hosts concurrently, and waits for all of them. @throws the only failure, or an Error with every failure */
export async function onAllHosts(hosts: readonly string[], work: (host: string) => Promise<unknown>): Promise<void> {
    const results = await Promise.allSettled(hosts.map(work));
    const failures = results.flatMap((result) => (result.status === "rejected" ? [result.reason as unknown] : []));
    if (failures.length > 0) throw failures.length === 1 ? failures[0] : new Error(failures.map(errorLine).join("; "));
}
