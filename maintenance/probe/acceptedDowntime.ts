import type { PhaseEvent } from "./maintenanceEvents";
import type { Sample } from "./sample";

/**
 * Returns a predicate for the failures that the operator accepted with `--accept-downtime`. An accepted outage starts
 * with a phase that announces it, lasts through the next health gate, and stops when any other phase starts. A lost
 * write is never accepted.
 */
export function acceptedFailures(events: readonly PhaseEvent[]): (sample: Sample) => boolean {
    const starts = events.filter(
        ({ state, purpose, downtime }) => state === "started" && (downtime !== undefined || purpose !== "check"),
    );
    const spans = starts.flatMap(({ time, downtime }, index) =>
        downtime === undefined ? [] : [{ downtime, start: time, end: starts[index + 1]?.time ?? Infinity }],
    );
    return ({ ok, judged, error, kind, planned, end }) => {
        if (ok || !judged || error === "lost") return false;
        const client = kind === "ingress" ? kind : "api";
        return spans.some((span) => span.downtime.includes(client) && end >= span.start && planned < span.end);
    };
}
