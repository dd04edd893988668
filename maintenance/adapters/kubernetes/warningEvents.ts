import type { CoreV1Event } from "@kubernetes/client-node";
import type { ApiCaller } from "./apiCaller";
import { listPages } from "./listPages";

/** The warnings of the cluster, or of one namespace, the newest first. */
export async function warningEvents(api: ApiCaller, namespace?: string): Promise<CoreV1Event[]> {
    const path = `/api/v1/${namespace === undefined ? "" : `namespaces/${encodeURIComponent(namespace)}/`}events`;
    const events = await listPages<CoreV1Event>(api, { path, query: { fieldSelector: "type=Warning" } });
    return events.toSorted((a, b) => timeOf(b) - timeOf(a));
}

/** When an event was last seen, in milliseconds since 1970. */
function timeOf({ series, lastTimestamp, eventTime, metadata }: CoreV1Event): number {
    return new Date(
        series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? 0,
    ).getTime();
}
