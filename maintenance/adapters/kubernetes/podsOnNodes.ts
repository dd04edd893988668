import type { Pod } from "./pod";
import type { ClusterReads } from "./clusterReads";

/** All pods on these nodes, by one request. */
export async function podsOnNodes(reads: ClusterReads, nodes: readonly string[]): Promise<readonly Pod[]> {
    const [only, ...others] = nodes;
    if (only === undefined) return [];
    if (others.length === 0) return reads.list("v1/pods", { node: only });
    const wanted = new Set(nodes);
    return (await reads.list("v1/pods")).filter(({ spec }) => wanted.has(spec?.nodeName ?? ""));
}
