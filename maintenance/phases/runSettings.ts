import { z } from "zod";
import type { IngressRoute } from "../ports/hosts";
import type { Duration } from "../../model/duration";
import { storedDuration } from "../../model/storedValues";
import { HOST_PARTS } from "../ports/outages";
import { runBaselineSchema } from "../ports/runBaseline";
import type { DisruptionSettings } from "./hostScope";

/** The settings that only the run itself reads. */
const ownSettings = z.object({
    /** Workers that the run skips. */
    outOfService: z.array(z.string()).readonly().optional(),
    /** The health checks' warnings when the run was planned. If this is missing, no warning stops the run. */
    healthWarnings: z.array(z.string()).optional(),
    /** Whose outage the plan has announced: Services as `namespace/name`, or workloads as `namespace/Kind/name`. */
    announced: z.array(z.string()).readonly().optional(),
    /** Names of the gates that the run does not evaluate. */
    ignoredGates: z.array(z.string()).readonly().optional(),
    /** Earlier runs whose faults were gone or accepted when this one was planned. */
    settledRuns: z.array(z.string()).readonly().optional(),
    hostDelay: storedDuration.optional(),
    /** The maintenance window, as in `Mon-Fri 22:00-05:00 Europe/Berlin`. */
    window: z.string().optional(),
    hookBefore: z.string().optional(),
    hookAfter: z.string().optional(),
});

const storedSettings = z.object({
    policy: z.enum(["block", "skip", "force"]),
    takeAddressBack: z.boolean(),
    // Missing in the journals of versions without `--surge`.
    surge: z.boolean().default(false),
    surgeShared: z.boolean().optional(),
    sigtermDelay: storedDuration.optional(),
    strict: z.boolean().optional(),
    acceptDowntime: z.boolean().optional(),
    acceptedOutages: z.array(z.object({ host: z.string(), part: z.enum(HOST_PARTS) })).optional(),
    disposable: z.array(z.string()).optional(),
    confirmedLosses: z.array(z.string()).optional(),
    operator: z.string().optional(),
    deadlines: z.object({
        sessions: storedDuration,
        drain: storedDuration,
        volumes: storedDuration,
        boot: storedDuration,
        ready: storedDuration,
        health: storedDuration.optional(),
    }),
    baseline: runBaselineSchema.optional(),
    reachable: z
        .record(
            z.string(),
            z.object({ pods: z.array(z.string()), silentNodes: z.array(z.string()).optional(), dns: z.boolean() }),
        )
        .optional(),
    failedBefore: z.record(z.string(), z.array(z.string())).optional(),
    ...ownSettings.shape,
    route: z
        .object({ hostHeader: z.string().optional(), path: z.string(), isOptional: z.boolean().optional() })
        .optional(),
});

/** The settings of a run. They are fixed at its start, and stay the same whenever it is resumed. */
export interface RunSettings extends DisruptionSettings, Readonly<z.output<typeof ownSettings>> {
    readonly route?: IngressRoute | undefined;
}

/** Serializes the settings for the journal. */
export function writeSettings(settings: RunSettings): unknown {
    const deadlines = Object.entries(settings.deadlines) as [string, Duration][];
    return {
        ...settings,
        ...(settings.sigtermDelay && { sigtermDelay: settings.sigtermDelay.toString() }),
        ...(settings.hostDelay && { hostDelay: settings.hostDelay.toString() }),
        deadlines: Object.fromEntries(deadlines.map(([name, value]) => [name, value.toString()])),
    };
}

/** Parses the settings from a journal. @throws ZodError for the settings of another version */
export function readSettings(value: unknown): RunSettings {
    return storedSettings.parse(value);
}
