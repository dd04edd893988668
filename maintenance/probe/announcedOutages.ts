import { z } from "zod";
import { ownerLabel } from "../drain/objects/podOwners";
import type { Span } from "./impact";
import type { OutageEvent } from "./maintenanceEvents";
import type { Measurement } from "./measurement";

/** As report.json stores it. */
export const announcedOutageSchema = z.object({
    /** As in `StatefulSet shop/db`. */
    workload: z.string(),
    host: z.string(),
    /** How long it had no ready pod. */
    milliseconds: z.number(),
    /** `down`: the run has ended without waiting for it, as a drain does. `overdue`: it did not end in time. */
    state: z.enum(["over", "down", "overdue"]),
});
/** An outage that the plan has announced, as it has happened. */
export type AnnouncedOutage = z.output<typeof announcedOutageSchema>;

/**
 * Milliseconds for which a route may still fail once the workload is ready: until its first success and a little
 * longer, because proxies learn of a pod one by one and clients have to reconnect.
 */
export const RECOVERY = { afterSuccess: 5000, atMost: 60_000 };

/** The outages in which a workload was down during this span. */
export function announcedOutages(events: readonly OutageEvent[] = [], span: Span): AnnouncedOutage[] {
    return timesOf(events).flatMap(({ event, down, over, overdue }): AnnouncedOutage[] => {
        if (down === undefined || (over ?? Infinity) <= span.start) return [];
        const state = over !== undefined ? "over" : (overdue ?? -Infinity) >= span.start ? "overdue" : "down";
        const milliseconds = Math.max(0, Math.round((over ?? span.end) - down));
        return [{ workload: ownerLabel(event), host: event.host, milliseconds, state }];
    });
}

/**
 * By target, when announced outages excuse its failures. An outage covers its whole namespace, because an application
 * fails with its database.
 */
export function excusedSpans(
    { targets, tally }: Pick<Measurement, "targets" | "tally">,
    events: readonly OutageEvent[] = [],
): ReadonlyMap<string, readonly Span[]> {
    const outages = timesOf(events);
    const spanOf = (name: string, { event, over }: OutageTimes): Span => {
        if (over === undefined) return { start: event.time, end: Infinity };
        const success = tally
            .of(name)
            .samples.reduce(
                (first, { ok, planned }) => (ok && planned >= over ? Math.min(first, planned) : first),
                Infinity,
            );
        const recovered = success + RECOVERY.afterSuccess;
        return { start: event.time, end: Math.min(recovered, over + RECOVERY.atMost) };
    };
    return new Map(
        targets.map(({ name, namespaces }) => [
            name,
            outages.filter(({ event }) => namespaces?.includes(event.namespace)).map((times) => spanOf(name, times)),
        ]),
    );
}

/** Whether an outage is over, but still excuses failures, so that it is too early to say that all is well. */
export function isRecovering(
    run: Pick<Measurement, "targets" | "tally">,
    events: readonly OutageEvent[] | undefined,
    now: number,
): boolean {
    return [...excusedSpans(run, events).values()].flat().some(({ end }) => end > now && end < Infinity);
}

interface OutageTimes {
    /** The outage's first event. */
    readonly event: OutageEvent;
    readonly down: number | undefined;
    readonly over: number | undefined;
    readonly overdue: number | undefined;
}

/** Each outage, with the latest time of each of its events. */
export function timesOf(events: readonly OutageEvent[]): OutageTimes[] {
    return [...Map.groupBy(events, ({ pod }) => pod).values()].flatMap((own) => {
        const at = (state: OutageEvent["outage"]) => own.findLast(({ outage }) => outage === state)?.time;
        return own.slice(0, 1).map((event) => ({ event, down: at("down"), over: at("over"), overdue: at("overdue") }));
    });
}
