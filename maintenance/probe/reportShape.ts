import { z } from "zod";
import { refuseNewerFormat, STORED_FORMATS } from "../../model/storedFormat";
import { suspectSchema } from "./suspectPhases";
import { sampleSchema } from "./sample";
import { servicesReportSchema } from "./services/outages";
import { laneSpanSchema, phaseSpanSchema } from "./spans";
import { PROTOCOLS } from "./target";

const announcedOutageSchema = z.object({
    workload: z.string(),
    host: z.string(),
    milliseconds: z.number(),
    state: z.enum(["over", "down", "overdue"]),
});

/** The schema version of report.json. Raise it when a field changes its meaning or is removed. */
export const PROBE_SCHEMA_VERSION = STORED_FORMATS.probeReport.version;

const count = z.number().int().nonnegative();

/** WebSocket sessions held at a time, and how many ended: with a close frame, without one, or by not answering a ping. */
const sessionCounts = z.object({ held: count, closed: count, reset: count, silent: count });

const targetReport = z.object({
    name: z.string(),
    kind: sampleSchema.shape.kind,
    protocol: z.enum(PROTOCOLS).default("HTTP/1.1"),
    /** The application's URL, without its query. */
    url: z.string().optional(),
    /** Only for a route that quorate has chosen: its workload, as in `Deployment shop/web`. */
    workload: z.string().optional(),
    connection: sampleSchema.shape.connection,
    /** Whether failures count against the budget. */
    counted: z.boolean(),
    /** Requests that were due. For the watch, the expected events. */
    planned: count,
    sent: count,
    ok: count,
    failed: count,
    /** Of `failed`: during accepted downtime or an announced outage, so outside the error budget. Missing if there are none. */
    accepted: count.optional(),
    /** Requests that were not sent or are inconclusive, because of the prober itself. */
    notJudged: count,
    /** The conclusive requests by HTTP status, or by failure class if they have no status. */
    answers: z.array(z.object({ answer: z.string(), count })),
    /** HTTP/1.1: GETs whose keep-alive connection broke. HTTP/2: streams that the server refused. */
    retriedOnFreshConnection: count,
    /** Only for WebSockets, whose requests are opening handshakes. */
    sessions: sessionCounts.optional(),
    /** Longest span from a failure to the next success, in milliseconds. */
    longestOutage: z.number(),
    /** From the planned time, in milliseconds, failures included. */
    latency: z.object({ p50: z.number(), p95: z.number(), p99: z.number(), max: z.number() }),
    /** Requests sent per second, over the whole run. */
    achievedRate: z.number(),
});

const failure = sampleSchema
    .pick({ target: true, planned: true, end: true, status: true, error: true, detail: true, connection: true })
    .extend({ counted: z.boolean(), phases: z.array(suspectSchema) });

const pause = z.object({ at: z.number(), milliseconds: z.number() });

/** The counted requests of one group, per time bucket. */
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
    /** The run that was measured, if any. */
    run: z.object({ id: z.string(), command: z.string() }).optional(),
    startedAt: z.iso.datetime(),
    endedAt: z.iso.datetime(),
    start: z.number(),
    end: z.number(),
    /** Reproduces the schedule of requests. */
    seed: z.number(),
    verdict: z.enum(["within budget", "over budget", "inconclusive"]),
    /** Why the run is inconclusive; empty if it is valid. */
    invalid: z.array(z.string()),
    /** Which budgets were exceeded, and by how much. */
    exceeded: z.array(z.string()),
    budget: z.object({ failed: count, outage: z.number().nullable(), minRate: z.number() }),
    targets: z.array(targetReport),
    /** Only in reports of earlier releases, which chose no routes. */
    suggestedApplication: suggestedApplication.optional(),
    /** Only in reports of earlier releases, which watched announced workloads instead of Services. */
    announcedOutages: z.array(announcedOutageSchema).optional(),
    /** Missing with `--no-api`, and if the run was killed. */
    services: servicesReportSchema.optional(),
    /** Routes that were not measured, each with its reason. Missing if there are none. */
    unmeasured: z.array(z.string()).optional(),
    /** Why samples.ndjson is incomplete, or the report's files are missing. Missing otherwise. */
    unsaved: z.string().optional(),
    closedLoop: z.array(z.object({ target: z.string(), requests: count, failed: count })),
    /** Null if the API was not probed. A gap lasts from a watch's close until it is reopened. */
    watch: z.object({ opened: count, gaps: z.array(pause) }).nullable(),
    /** Periods in which the prober itself was stalled, and measured nothing. */
    stalls: z.array(pause),
    /** How late requests were sent. */
    sendLag: z.object({ p99: z.number(), max: z.number() }),
    /**
     * The prober's own usage. `waitedSeconds` is time spent waiting for a CPU; null if the kernel does not report it.
     */
    cost: z.object({ cpuSeconds: z.number(), peakMemoryMiB: z.number(), waitedSeconds: z.number().nullable() }),
    failures: z.array(failure),
    phases: z.array(phaseSpanSchema),
    lanes: z.array(laneSpanSchema),
    unreadableEventLines: count,
    timeline: z.object({ width: z.number(), series: z.array(timelineSeries) }),
});

/** Up to version 2, the verdict `inconclusive` was stored as `invalid`. */
const secondVersion = probeReportSchema.extend({
    schemaVersion: z.literal(2),
    verdict: z.preprocess(
        (stored) => (stored === "invalid" ? "inconclusive" : stored),
        probeReportSchema.shape.verdict,
    ),
});

/**
 * Version 1 treated every request as conclusive, and recorded neither status codes nor time spent waiting for a CPU.
 */
const firstVersion = secondVersion.extend({
    schemaVersion: z.literal(1),
    targets: z.array(
        targetReport.extend({ notJudged: count.default(0), answers: targetReport.shape.answers.default([]) }),
    ),
    cost: probeReportSchema.shape.cost.extend({ waitedSeconds: z.null().default(null) }),
});

/**
 * Parses report.json of any version up to the current one, and returns the current shape.
 * @param path the file's path, for messages
 * @throws StoredFormatError for a newer version; ZodError if it is not a report
 */
export function parseProbeReport(text: string, path: string): ProbeReport {
    const stored = { schemaVersion: PROBE_SCHEMA_VERSION as number, ...(JSON.parse(text) as object) };
    refuseNewerFormat("probeReport", stored, path);
    const schema = { 1: firstVersion, 2: secondVersion }[stored.schemaVersion] ?? probeReportSchema;
    return { ...schema.parse(stored), schemaVersion: PROBE_SCHEMA_VERSION };
}

/** The exit statuses of `quorate probe`. Unlike other commands, it exits 2 for a failure that leaves no verdict. */
export const PROBE_EXIT: Readonly<Record<ProbeReport["verdict"], number>> = {
    "within budget": 0,
    "over budget": 1,
    inconclusive: 2,
};

export type ProbeReport = z.output<typeof probeReportSchema>;
export type TargetReport = z.output<typeof targetReport>;
export type SessionCounts = z.output<typeof sessionCounts>;
export type ReportedFailure = z.output<typeof failure>;
export type TimelineSeries = z.output<typeof timelineSeries>;
export type Pause = z.output<typeof pause>;
