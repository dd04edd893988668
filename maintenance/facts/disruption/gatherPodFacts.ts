import type { ClusterPorts } from "../../cluster/clusterPorts";
import { askPods } from "./gatherDisruptionFacts";
import type { PodFacts } from "./disruptionFacts";

/**
 * Asks the API alone, and only what concerns moving the pods of one host: no other host has to answer.
 * @throws when the API cannot be read
 */
export async function gatherPodFacts(ports: ClusterPorts, host: string): Promise<PodFacts> {
    const [nodes, podFacts] = await Promise.all([
        ports.nodes.list({ withRequests: true }),
        ports.pods.evictable([host]).then((pods) => askPods(pods, [host], ports, true)),
    ]);
    const singles = await ports.rollouts.singles(podFacts.pods);
    return { nodes, ...podFacts, singles };
}
