import { z } from "zod";
import { refuseNewerFormat, STORED_FORMATS } from "../../model/storedFormat";
import { suspectSchema } from "./suspectPhases";
import { sampleSchema } from "./sample";
import { laneSpanSchema, phaseSpanSchema } from "./spans";
import { PROTOCOLS } from "./target";

/** Version of the shape of report.json; raised when a field changes its meaning or goes away. */
export const PROBE_SCHEMA_VERSION = STORED_FORMATS.probeReport.version;

const count = z.number().int().nonnegative();

/** WebSocket sessions held at a time, and how many ended: with a close frame, without one, or by not answering a ping. */
const sessionCounts = z.object({ held: count, closed: count, reset: count, silent: count });

const targetReport = z.object({
    name: z.string(),
    kind: sampleSchema.shape.kind,
    protocol: z.enum(PROTOCOLS).default("HTTP/1.1"),
    /** Of an application, without its query. */
    url: z.string().optional(),
    connection: sampleSchema.shape.connection,
    /** Whether failures count against the budget. */
    counted: z.boolean(),
    /** Requests whose time had come; events expected, for the watch. */
    planned: count,
    sent: count,
    ok: count,
    failed: count,
    /** Of `failed`: during downtime that the operator has accepted, so outside the error budget. Missing if there are none. */
    accepted: count.optional(),
    /** Planned, and nothing was learned about the cluster, for the prober's own reasons. */
    notJudged: count,
    /** HTTP statuses, and what became of requests without one, of all that is judged. */
    answers: z.array(z.object({ answer: z.string(), count })),
    /** HTTP/1.1: GETs whose keep-alive connection broke. HTTP/2: streams that the server refused. */
    retriedOnFreshConnection: count,
    /** Only for WebSockets, whose requests are opening handshakes. */
    sessions: sessionCounts.optional(),
    /** Longest span from a failure to the next success, in milliseconds. */
    longestOutage: z.number(),
    /** From the planned time, in milliseconds, failures included. */
    latency: z.object({ p50: z.number(), p95: z.number(), p99: z.number(), max: z.number() }),
    /** `sent` a second, over the whole run. */
    achievedRate: z.number(),
});

const failure = sampleSchema
    .pick({ target: true, planned: true, end: true, status: true, error: true, detail: true, connection: true })
    .extend({ counted: z.boolean(), phases: z.array(suspectSchema) });

const pause = z.object({ at: z.number(), milliseconds: z.number() });

/** Requests of one group of counted targets in consecutive spans of time. */
const timelineSeries = z.object({
    group: z.enum(["ingress", "api"]),
    sent: z.array(count),
    failed: z.array(count),
    /** In milliseconds; 0 where nothing was sent. */
    median: z.array(z.number()),
    worst: z.array(z.number()),
});

/** `verified`: a GET has succeeded. */
const suggestedApplication = z.object({ url: z.string(), hostHeader: z.string().optional(), verified: z.boolean() });

/** report.json. Times are milliseconds since 1970 UTC unless they are ISO 8601 text; lengths are milliseconds. */
export const probeReportSchema = z.object({
    schemaVersion: z.literal(PROBE_SCHEMA_VERSION),
    cluster: z.string(),
    startedAt: z.iso.datetime(),
    endedAt: z.iso.datetime(),
    start: z.number(),
    end: z.number(),
    /** Makes the same plan again. */
    seed: z.number(),
    verdict: z.enum(["within budget", "over budget", "invalid"]),
    /** Why the run proves nothing; empty for a valid one. */
    invalid: z.array(z.string()),
    /** Which budgets were exceeded, and by how much. */
    exceeded: z.array(z.string()),
    budget: z.object({ failed: count, outage: z.number().nullable(), minRate: z.number() }),
    targets: z.array(targetReport),
    /** From the cluster's routes, if no application was measured. */
    suggestedApplication: suggestedApplication.optional(),
    closedLoop: z.array(z.object({ target: z.string(), requests: count, failed: count })),
    /** Null when the API was not probed. A gap is from a watch's end to its re-opening. */
    watch: z.object({ opened: count, gaps: z.array(pause) }).nullable(),
    /** Times at which the prober itself stood still, and nothing was measured. */
    stalls: z.array(pause),
    /** Delay of sending behind the plan. */
    sendLag: z.object({ p99: z.number(), max: z.number() }),
    /** Of the prober itself. `waitedSeconds`: ready to run, without a processor; null where the kernel does not tell. */
    cost: z.object({ cpuSeconds: z.number(), peakMemoryMiB: z.number(), waitedSeconds: z.number().nullable() }),
    failures: z.array(failure),
    phases: z.array(phaseSpanSchema),
    lanes: z.array(laneSpanSchema),
    unreadableEventLines: count,
    timeline: z.object({ width: z.number(), series: z.array(timelineSeries) }),
});

/** Version 1 judged every request, and recorded neither the answers nor the time that the prober waited for a CPU. */
const firstVersion = probeReportSchema.extend({
    schemaVersion: z.literal(1),
    targets: z.array(
        targetReport.extend({ notJudged: count.default(0), answers: targetReport.shape.answers.default([]) }),
    ),
    cost: probeReportSchema.shape.cost.extend({ waitedSeconds: z.null().default(null) }),
});

/**
 * Reads report.json of any version up to the current one, in the current shape.
 * @param path of the file, for messages
 * @throws StoredFormatError for a newer version; ZodError for anything that is no report
 */
export function parseProbeReport(text: string, path: string): ProbeReport {
    const stored = { schemaVersion: PROBE_SCHEMA_VERSION as number, ...(JSON.parse(text) as object) };
    refuseNewerFormat("probeReport", stored, path);
    const schema = stored.schemaVersion === 1 ? firstVersion : probeReportSchema;
    return { ...schema.parse(stored), schemaVersion: PROBE_SCHEMA_VERSION };
}

/** What a run of the prober found. */
export type ProbeReport = z.output<typeof probeReportSchema>;
export type TargetReport = z.output<typeof targetReport>;
export type SessionCounts = z.output<typeof sessionCounts>;
export type ReportedFailure = z.output<typeof failure>;
export type TimelineSeries = z.output<typeof timelineSeries>;
export type SuggestedApplication = z.output<typeof suggestedApplication>;
export type Pause = z.output<typeof pause>;
