import type { ClusterPorts } from "../../../ports/clusterPorts";
import type { SurgeSettings } from "../../../ports/rollouts";
import { queryPods } from "./gatherDisruptionFacts";
import type { PodFacts } from "../../../ports/disruptionFacts";
import { evictable } from "../../../drain/evictablePods";

/**
 * Gathers only the facts about evicting one host's pods. It uses only the API, so no other host has to be reachable.
 * @throws if the API cannot be read
 */
export async function gatherPodFacts(ports: ClusterPorts, host: string, surge: SurgeSettings): Promise<PodFacts> {
    const [nodes, podFacts] = await Promise.all([
        ports.nodes.list({ withRequests: true }),
        evictable(ports.reads, [host]).then((pods) => queryPods(pods, [host], ports, true)),
    ]);
    const singles = await ports.rollouts.singles(podFacts.pods, surge);
    return { nodes, ...podFacts, singles };
}
