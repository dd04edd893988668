import { excusedSpans } from "./excusedSpans";
import type { DowntimeEvents, PhaseEvent } from "./maintenanceEvents";
import type { Measurement } from "./measurement";
import type { Sample } from "./sample";

/** Returns a predicate for the failures outside the error budget: in accepted downtime, or in an announced outage. */
export function acceptedFailures(
    run: Pick<Measurement, "targets" | "tally">,
    { phases, outages }: DowntimeEvents,
): (sample: Sample) => boolean {
    const [isAccepted, spans] = [inAcceptedDowntime(phases), excusedSpans(run, outages)];
    const isAnnounced = ({ target, planned, end }: Sample): boolean =>
        spans.get(target)?.some((span) => end >= span.start && planned < span.end) ?? false;
    return (sample) => !sample.ok && sample.judged && (isAccepted(sample) || isAnnounced(sample));
}

/**
 * Returns a predicate for the failures that the operator accepted with `--accept-downtime`. An accepted outage starts
 * with a phase that announces it, lasts through the next health gate, and stops when any other phase starts. A lost
 * write is never accepted.
 */
function inAcceptedDowntime(events: readonly PhaseEvent[]): (sample: Sample) => boolean {
    const starts = events.filter(
        ({ state, purpose, downtime }) => state === "started" && (downtime !== undefined || purpose !== "check"),
    );
    const spans = starts.flatMap(({ time, downtime }, index) =>
        downtime === undefined ? [] : [{ downtime, start: time, end: starts[index + 1]?.time ?? Infinity }],
    );
    return ({ error, kind, planned, end }) => {
        if (error === "lost") return false;
        const client = kind === "ingress" ? kind : "api";
        return spans.some((span) => span.downtime.includes(client) && end >= span.start && planned < span.end);
    };
}
