import { LOCAL_FAILURES } from "./failureClass";
import type { Sample } from "./sample";

/**
 * Whether an outcome says something about the cluster, and not about the prober.
 *
 * Timeouts count only time in which the prober was running, so a timeout is always conclusive. A successful response
 * that was read after `limit` milliseconds because of a stall may or may not have arrived in time. After stalls that
 * add up to `limit`, the server may rightly have closed the connection.
 */
export function isConclusive(
    { ok, error, start, end, stalled }: Pick<Sample, "ok" | "error" | "start" | "end" | "stalled">,
    limit: number,
): boolean {
    if (error !== null && LOCAL_FAILURES.includes(error)) return false;
    if (stalled >= limit) return false;
    return !ok || stalled === 0 || end - start <= limit;
}
