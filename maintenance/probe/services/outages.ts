import { z } from "zod";
import type { Duration } from "../../../model/duration";

/** A period in which a Service that had a ready pod had none. Times are milliseconds since 1970. */
export const serviceOutageSchema = z.object({
    /** As `namespace/name`. */
    service: z.string(),
    /**
     * `announced` and `unannounced`: the run has taken its last pod, or that pod's host. `removed`: someone else has
     * deleted that pod or the Service, as an autoscaler or a rollout does. `other`: it became unready on another host.
     */
    cause: z.enum(["announced", "unannounced", "removed", "other"]),
    /** The name and the UID of its last pod, and its host, as far as the EndpointSlice names them. */
    pod: z.string().optional(),
    uid: z.string().optional(),
    host: z.string().optional(),
    /** It is announced, and nothing replaces its pod, so it covers no other Service of its namespace. */
    isLasting: z.boolean().optional(),
    start: z.number(),
    milliseconds: z.number(),
    /** `down`: it has not ended. `overdue`: the run has given up waiting for its end. */
    state: z.enum(["over", "down", "overdue"]),
});

/** What the watch of all Services has seen. */
export const servicesReportSchema = z.object({
    watched: z.number(),
    /** Why no Service could be watched. */
    failure: z.string().optional(),
    /** Of the Services that always had a ready pod, the one with the lowest share; missing if none has lost a pod. */
    lowest: z.object({ service: z.string(), ready: z.number(), before: z.number() }).optional(),
    /** Each outage that the run has caused, and each Service's longest other one. */
    outages: z.array(serviceOutageSchema),
    /** Periods in which an outage could have gone unseen. */
    gaps: z.array(z.object({ at: z.number(), milliseconds: z.number() })),
});

/** See {@link serviceOutageSchema}. */
export type ServiceOutage = z.output<typeof serviceOutageSchema>;
/** See {@link servicesReportSchema}. */
export type ServicesReport = z.output<typeof servicesReportSchema>;

/** Whether the run has caused it. */
export function isOfRun({ cause }: Pick<ServiceOutage, "cause">): boolean {
    return cause === "announced" || cause === "unannounced";
}

/** Whether it is announced, and covers this Service too, because an application fails with its database. */
export function covers({ service, cause, isLasting }: ServiceOutage, other: string): boolean {
    return cause === "announced" && !isLasting && namespaceOf(service) === namespaceOf(other);
}

/** The namespace of a Service with such a name. */
export function namespaceOf(service: string): string {
    return service.slice(0, service.indexOf("/"));
}

/** The last record of each outage. */
export function latestOutages(records: readonly ServiceOutage[] = []): ServiceOutage[] {
    return [...new Map(records.map((outage) => [`${outage.start} ${outage.service}`, outage])).values()];
}

/** A message for each outage that exceeds the error budget: one that the plan has not announced, or that has not ended. */
export function exceededByServices(report: ServicesReport | undefined, allowed: Duration | undefined): string[] {
    return (report?.outages ?? [])
        .filter(({ cause, state }) => cause === "unannounced" || state === "overdue")
        .filter(({ milliseconds }) => allowed === undefined || milliseconds > allowed.milliseconds)
        .map(({ service, host, milliseconds, state }) => {
            const seconds = Math.ceil(milliseconds / 1000);
            const length = state === "over" ? `had none for ${seconds} s` : `still has none after ${seconds} s`;
            return `Service ${service} lost its last ready pod on ${host}, and ${length}; the error budget is ${allowed ?? "0s"}`;
        });
}
