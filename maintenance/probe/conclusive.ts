import { OWN_TROUBLE } from "./failureClass";
import type { Sample } from "./sample";

/**
 * Whether an outcome tells of the cluster, and not of the prober.
 *
 * A request is given up when it was without an answer for `limit` milliseconds in which the prober was awake, so a time-out
 * is always the cluster's. A good answer that was read later than that may have come in time or not, and nobody knows. After
 * standstills as long as the limit itself, together, others may have given the connection up by right.
 */
export function isConclusive(
    { ok, error, start, end, stalled }: Pick<Sample, "ok" | "error" | "start" | "end" | "stalled">,
    limit: number,
): boolean {
    if (error !== null && OWN_TROUBLE.includes(error)) return false;
    if (stalled >= limit) return false;
    return !ok || stalled === 0 || end - start <= limit;
}
