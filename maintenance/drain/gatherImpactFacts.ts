import type { ClusterPorts } from "../ports/clusterPorts";
import type { EvictablePod } from "../ports/pods";
import type { DisruptionFacts } from "../ports/disruptionFacts";
import { podRisks } from "./podRisks";
import { tryReplacements } from "./replacements/tryReplacements";
import { evictable } from "./evictablePods";
import { podObstacles } from "./podObstacles";

/** What decides how a drain affects workloads. */
export type ImpactFacts = Pick<DisruptionFacts, "pods" | "obstacles" | "singles" | "risks" | "replacements">;

/** Reads the risks of evicting these pods, and tries their replacements. Changes nothing. */
export async function gatherRisks(
    pods: readonly EvictablePod[],
    ports: ClusterPorts,
): Promise<Pick<ImpactFacts, "risks" | "replacements">> {
    if (pods.length === 0) return {};
    return { risks: await podRisks(ports.reads, pods), replacements: await tryReplacements(ports, pods) };
}

/** The facts for a drain of these nodes, outside a plan. @throws when the API cannot be read */
export async function gatherImpactFacts(nodes: readonly string[], ports: ClusterPorts): Promise<ImpactFacts> {
    const [pods, obstacles] = await Promise.all([evictable(ports.reads, nodes), podObstacles(ports, nodes)]);
    return { pods, obstacles, singles: await ports.rollouts.singles(pods), ...(await gatherRisks(pods, ports)) };
}
