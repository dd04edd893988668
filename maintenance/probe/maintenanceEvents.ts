import { existsSync } from "node:fs";
import { z } from "zod";
import { readTextFile } from "../base/textFile";
import { parseJson } from "../../model/attempt";
import { type ServiceOutage, serviceOutageSchema } from "./services/outages";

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

/** The latest state of a Service's outage. */
const outageEvent = z.object({ time, outage: serviceOutageSchema });

const eventSchema = z.union([phaseEvent, laneEvent, outageEvent]);

export type PhaseEvent = z.output<typeof phaseEvent>;
export type LaneEvent = z.output<typeof laneEvent>;

/** What an events file holds. */
export interface MaintenanceEvents {
    readonly phases: readonly PhaseEvent[];
    readonly lanes: readonly LaneEvent[];
    /** Missing means none. */
    readonly outages?: readonly ServiceOutage[];
    /** The number of invalid lines. They are no error, because the writer may have been killed in mid-line. */
    readonly unreadableLines: number;
}

/** Reads NDJSON, one event a line, sorted by time. */
export function parseEvents(text: string): MaintenanceEvents {
    const lines = text.split("\n").filter((line) => line.trim() !== "");
    const events = lines.map((line) => parseJson(eventSchema, line)).filter((event) => event !== undefined);
    const sorted = events.toSorted((left, right) => left.time - right.time);
    return {
        phases: sorted.filter((event): event is PhaseEvent => "phase" in event),
        lanes: sorted.filter((event): event is LaneEvent => "lane" in event),
        outages: sorted.flatMap((event) => ("outage" in event ? event.outage : [])),
        unreadableLines: lines.length - events.length,
    };
}

/** The events of a file so far. */
export function readEvents(path: string | undefined): MaintenanceEvents {
    return parseEvents(eventsText(path));
}

/** Another process may still be writing the file, or may never have created it. */
export function eventsText(path: string | undefined): string {
    if (path === undefined || !existsSync(path)) return "";
    return readTextFile(path, { source: "--events", maxMiB: 256, lenient: true });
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
        known = { phases: [...known.phases, ...phases], outages: [...known.outages, ...outages] };
        return known;
    };
}
