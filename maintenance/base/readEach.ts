import pLimit from "p-limit";

/** Concurrent requests. Each further one would need a new connection, which costs more than the request itself. */
const PARALLEL = 4;

/**
 * Runs a read for each input, a few at a time, and starts no more after a failure. The results keep the inputs' order.
 */
export async function readEach<T, Result>(
    inputs: readonly T[],
    read: (one: T) => Promise<Result>,
): Promise<readonly Result[]> {
    if (inputs.length <= PARALLEL) return Promise.all(inputs.map(read));
    const limit = pLimit(PARALLEL);
    try {
        return await Promise.all(inputs.map((one) => limit(() => read(one))));
    } finally {
        limit.clearQueue();
    }
}
