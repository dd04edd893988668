import { z } from "zod";
import type { PodFault } from "./pods";

/** The baseline as a journal's settings store it. */
export const runBaselineSchema = z.object({
    /** By `namespace/Kind/name`, the ready pods of each workload that lacked some. */
    ready: z.record(z.string(), z.number()),
    /** By node, its DaemonSet and static pods that were not ready. */
    unready: z.record(z.string(), z.array(z.string())),
    /** Workers that an operator had cordoned. */
    cordoned: z.array(z.string()),
    /** Ingress servers that were down, where others have configured the load balancers. */
    downServers: z.array(z.object({ backend: z.string(), host: z.string() })).optional(),
});

/** What was already broken when a run was planned, and is therefore not required of it. A strict run has no baseline. */
export type RunBaseline = z.output<typeof runBaselineSchema>;

/** The baseline of a cluster with these faults. */
export function baselineOf(faults: readonly PodFault[], cordoned: readonly string[] = []): RunBaseline {
    const ofNodes = Map.groupBy(
        faults.filter(({ ready }) => ready === undefined),
        ({ node }) => node,
    );
    return {
        ready: Object.fromEntries(faults.flatMap(({ key, ready }) => (ready === undefined ? [] : [[key, ready]]))),
        unready: Object.fromEntries([...ofNodes].map(([node, found]) => [node, found.map(({ key }) => key)])),
        cordoned: [...cordoned],
    };
}
