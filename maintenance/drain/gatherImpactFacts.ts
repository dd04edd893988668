import type { ClusterPorts } from "../ports/clusterPorts";
import type { EvictablePod } from "../ports/pods";
import type { DisruptionFacts } from "../ports/disruptionFacts";

/** What decides how a drain affects workloads. */
export type ImpactFacts = Pick<DisruptionFacts, "pods" | "obstacles" | "singles" | "risks" | "replacements">;

/** Reads the risks of evicting these pods, and tries their replacements. Changes nothing. */
export async function gatherRisks(
    pods: readonly EvictablePod[],
    ports: Pick<ClusterPorts, "pods">,
): Promise<Pick<ImpactFacts, "risks" | "replacements">> {
    if (pods.length === 0) return {};
    return { risks: await ports.pods.risks(pods), replacements: await ports.pods.tryReplacements(pods) };
}

/** The facts for a drain of these nodes, outside a plan. @throws when the API cannot be read */
export async function gatherImpactFacts(
    nodes: readonly string[],
    ports: Pick<ClusterPorts, "pods" | "rollouts">,
): Promise<ImpactFacts> {
    const [pods, obstacles] = await Promise.all([ports.pods.evictable(nodes), ports.pods.obstacles(nodes)]);
    return { pods, obstacles, singles: await ports.rollouts.singles(pods), ...(await gatherRisks(pods, ports)) };
}
