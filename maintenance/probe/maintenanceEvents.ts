import { z } from "zod";

/** Milliseconds since 1970, or ISO 8601. */
const time = z.union([z.number(), z.iso.datetime({ offset: true }).transform((text) => Date.parse(text))]);

const phaseEvent = z.object({
    time,
    host: z.string(),
    phase: z.string(),
    /** One of quorate's purposes, or any text from another program. */
    purpose: z.string().optional(),
    /** Whose failures the operator accepts from now on: `api`, `ingress`. */
    downtime: z.array(z.string()).optional().catch(undefined),
    state: z.enum(["started", "finished", "failed"]),
});

const laneEvent = z.object({
    time,
    /** The kind of state that is observed. */
    lane: z.enum(["virtual-address", "balancer-server", "etcd-leader", "node"]),
    /** Whose state it is: the VIP, a backend server (`lb1/ingress-http/cp1`), the cluster or a node. */
    subject: z.string(),
    /** The state from this time on, such as the VIP's owner, `maint`, etcd's leader or `Ready`. */
    value: z.string(),
});

const outageEvent = z.object({
    time,
    /** A workload whose outage the plan has announced. */
    namespace: z.string(),
    owner: z.string(),
    host: z.string(),
    /** The UID of the evicted pod, which identifies the outage. */
    pod: z.string(),
    /** `expected`: the pod is about to be evicted. `overdue`: the run has given up waiting for its replacement. */
    outage: z.enum(["expected", "down", "over", "overdue"]),
});

const eventSchema = z.union([phaseEvent, laneEvent, outageEvent]);

export type MaintenanceEvent = z.output<typeof eventSchema>;
export type PhaseEvent = z.output<typeof phaseEvent>;
export type LaneEvent = z.output<typeof laneEvent>;
/** A change in an outage that the plan has announced. */
export type OutageEvent = z.output<typeof outageEvent>;

/** What an events file holds. */
export interface MaintenanceEvents {
    readonly phases: readonly PhaseEvent[];
    readonly lanes: readonly LaneEvent[];
    /** Missing means none. */
    readonly outages?: readonly OutageEvent[];
    /** The number of invalid lines. They are no error, because the writer may have been killed in mid-line. */
    readonly unreadableLines: number;
}

/** Reads NDJSON, one event a line, sorted by time. */
export function parseEvents(text: string): MaintenanceEvents {
    const lines = text.split("\n").filter((line) => line.trim() !== "");
    const events = lines.map(parseLine).filter((event) => event !== undefined);
    const sorted = events.toSorted((left, right) => left.time - right.time);
    return {
        phases: sorted.filter((event): event is PhaseEvent => "phase" in event),
        lanes: sorted.filter((event): event is LaneEvent => "lane" in event),
        outages: sorted.filter((event): event is OutageEvent => "outage" in event),
        unreadableLines: lines.length - events.length,
    };
}

/** The events that can excuse a failed request. */
export type DowntimeEvents = Pick<MaintenanceEvents, "phases" | "outages">;

/** Returns a function that reads a growing file, and parses each complete line once. Its writer keeps them in order. */
export function followEvents(readText: () => string): () => DowntimeEvents {
    let known: Required<DowntimeEvents> = { phases: [], outages: [] };
    let parsed = 0;
    return () => {
        const text = readText();
        const end = text.lastIndexOf("\n") + 1;
        const { phases, outages = [] } = parseEvents(text.slice(parsed, end));
        parsed = end;
        return (known = { phases: [...known.phases, ...phases], outages: [...known.outages, ...outages] });
    };
}

function parseLine(line: string): MaintenanceEvent | undefined {
    try {
        return eventSchema.safeParse(JSON.parse(line)).data;
    } catch {
        return undefined;
    }
}
