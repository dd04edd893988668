import { z } from "zod";
import { FAILURE_CLASSES, LOCAL_FAILURES } from "./failureClass";

/** One line of samples.ndjson. Times are milliseconds since 1970, to a tenth, on a clock that never goes back. */
export const sampleSchema = z.object({
    target: z.string(),
    kind: z.enum(["ingress", "api-read", "api-write", "api-watch", "readyz"]),
    /** The index of the keep-alive connection; 0 for new connections. */
    channel: z.number(),
    /** When the request was due. Latency counts from here, so a delay in the prober is not hidden. */
    planned: z.number(),
    start: z.number(),
    end: z.number(),
    /** Milliseconds between `start` and `end` in which the prober itself was stalled. */
    stalled: z.number(),
    ok: z.boolean(),
    /** False if the outcome is inconclusive because of the prober. It then counts as neither success nor failure. */
    judged: z.boolean(),
    status: z.number().nullable(),
    error: z.enum(FAILURE_CLASSES).nullable(),
    /** The error message of a failure. */
    detail: z.string(),
    /** The connection actually used. A keep-alive target opens a new one if its connection is closed or busy. */
    connection: z.enum(["new", "reused"]),
    /**
     * The request was retried once, because its keep-alive connection broke before any response, or its HTTP/2 stream
     * was refused.
     */
    retriedOnFreshConnection: z.boolean(),
    /** An HTTP/2 target's request met a server that offers only HTTP/1.1, and used that. Missing otherwise. */
    fellBack: z.literal(true).optional(),
    /** The pod that responded, if the response names it. */
    pod: z.string().nullable(),
});

/** The outcome of one request. */
export type Sample = z.output<typeof sampleSchema>;

/** Milliseconds from the planned time to the end of the response, or to the failure. */
export function latencyOf({ planned, end }: Pick<Sample, "planned" | "end">): number {
    return Math.max(0, end - planned);
}

/** Whether a request has failed, and not because of the prober. */
export function isFailure({ ok, judged }: Pick<Sample, "ok" | "judged">): boolean {
    return judged && !ok;
}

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
