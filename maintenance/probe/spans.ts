import { z } from "zod";
import type { LaneEvent, PhaseEvent } from "./maintenanceEvents";

/** A phase on a host, from its start to its end. */
export const phaseSpanSchema = z.object({
    host: z.string(),
    phase: z.string(),
    /** The phase's purpose, if the event has one. */
    purpose: z.string().optional(),
    start: z.number(),
    /** The run's end for a phase that has not ended. */
    end: z.number(),
    state: z.enum(["running", "finished", "failed"]),
});

/** A period in which a subject had one value. */
export const laneSpanSchema = z.object({
    lane: z.enum(["virtual-address", "balancer-server", "etcd-leader", "node"]),
    subject: z.string(),
    value: z.string(),
    start: z.number(),
    end: z.number(),
});

export type PhaseSpan = z.output<typeof phaseSpanSchema>;
export type LaneSpan = z.output<typeof laneSpanSchema>;

/**
 * Pairs each start with the next end of the same phase on the same host, and ignores an end without a start. A phase
 * that a killed process left open fails when its host's rollback starts.
 */
export function phaseSpans(events: readonly PhaseEvent[], runEnd: number): PhaseSpan[] {
    const open = new Map<string, PhaseEvent>();
    const spans: PhaseSpan[] = [];
    for (const event of events) {
        const key = `${event.host}\n${event.phase}`;
        const started = open.get(key);
        if (event.state === "started") {
            if (event.phase.startsWith("undo-")) {
                for (const [name, left] of open) {
                    if (left.host !== event.host || left.phase.startsWith("undo-")) continue;
                    spans.push({ ...named(left), start: left.time, end: event.time, state: "failed" });
                    open.delete(name);
                }
            }
            open.set(key, event);
        } else if (started !== undefined) {
            spans.push({ ...named(event), start: started.time, end: event.time, state: event.state });
            open.delete(key);
        }
    }
    for (const event of open.values()) {
        spans.push({ ...named(event), start: event.time, end: Math.max(event.time, runEnd), state: "running" });
    }
    return spans.toSorted((left, right) => left.start - right.start);
}

function named({ host, phase, purpose }: PhaseEvent): Pick<PhaseSpan, "host" | "phase" | "purpose"> {
    return { host, phase, ...(purpose === undefined ? {} : { purpose }) };
}

/** Each value lasts until the next one of the same subject, the last one until the end of the run. */
export function laneSpans(events: readonly LaneEvent[], runEnd: number): LaneSpan[] {
    const spans: LaneSpan[] = [];
    const current = new Map<string, LaneSpan>();
    for (const { lane, subject, value, time } of events) {
        const key = `${lane}\n${subject}`;
        const before = current.get(key);
        if (before?.value === value) continue;
        if (before !== undefined) before.end = time;
        const span = { lane, subject, value, start: time, end: Math.max(time, runEnd) };
        current.set(key, span);
        spans.push(span);
    }
    return spans;
}
