import { ownerLabel } from "../drain/objects/podOwners";
import type { Span } from "./impact";
import type { OutageEvent } from "./maintenanceEvents";
import type { Measurement } from "./measurement";
import type { AnnouncedOutage } from "./reportShape";
import { RECOVERY } from "./targetTally";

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
