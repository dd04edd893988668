import type { CoreV1Event } from "@kubernetes/client-node";
import type { ClusterReads } from "../../ports/clusterReads";

/** The warnings of the cluster, or of one namespace, the newest first. */
export async function warningEvents(reads: ClusterReads, namespace?: string): Promise<CoreV1Event[]> {
    const events = await reads.list("v1/events", { namespace, fields: { type: "Warning" } });
    return events.toSorted((a, b) => timeOf(b) - timeOf(a));
}

/** When an event was last seen, in milliseconds since 1970. */
function timeOf({ series, lastTimestamp, eventTime, metadata }: CoreV1Event): number {
    return new Date(
        series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? 0,
    ).getTime();
}
