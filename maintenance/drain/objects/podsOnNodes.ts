import type { V1Pod } from "@kubernetes/client-node";
import type { ClusterReads } from "../../ports/clusterReads";
import { isProbePod } from "./podView";

/** All pods on these nodes except probe pods, by one request. */
export async function podsOnNodes(reads: ClusterReads, nodes: readonly string[]): Promise<readonly V1Pod[]> {
    const [only, ...others] = nodes;
    if (only === undefined) return [];
    if (others.length === 0) return (await reads.list("v1/pods", { node: only })).filter((pod) => !isProbePod(pod));
    const wanted = new Set(nodes);
    return (await reads.list("v1/pods")).filter((pod) => wanted.has(pod.spec?.nodeName ?? "") && !isProbePod(pod));
}
