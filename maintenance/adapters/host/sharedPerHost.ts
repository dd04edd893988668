/** By the wall clock, which also counts the time that this machine is suspended. */
const JOIN_MILLISECONDS = 1000;

/**
 * Concurrent callers share a host's query if it is in flight and started within the last second. The gate of each host in a batch
 * queries every host of the cluster.
 */
export function sharedPerHost<T>(query: (host: string) => Promise<T>): (host: string) => Promise<T> {
    const inFlight = new Map<string, { readonly started: number; readonly result: Promise<T> }>();
    return (host) => {
        const known = inFlight.get(host);
        if (known !== undefined && Math.abs(Date.now() - known.started) < JOIN_MILLISECONDS) return known.result;
        const result = query(host).finally(() => inFlight.delete(host));
        inFlight.set(host, { started: Date.now(), result });
        return result;
    };
}
