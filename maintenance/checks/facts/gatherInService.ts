import { type ClusterInventory, inService } from "../../../model/inventory";
import { drainOf, markDrained } from "../../ports/drains";
import { valueOf } from "./queryResult";
import type { ClusterFacts, Observation } from "./clusterFacts";

/**
 * Observes the hosts that are in service. The list of drained hosts is stored in the cluster, so if there are any, a
 * second pass observes it without them.
 */
export async function gatherInService(
    fullInventory: ClusterInventory,
    gather: (inventory: ClusterInventory) => Promise<ClusterFacts>,
): Promise<Observation> {
    const all = await gather(inService(fullInventory));
    const inventory = inService(markDrained(fullInventory, valueOf(all.drains) ?? {}));
    if (inventory.drained === undefined) return { inventory, facts: all };
    // Keep the load balancers' facts from the first pass, which show whether a drained host gets traffic again.
    const balancers = Object.fromEntries(Object.entries(all.balancers).filter(([host]) => !drainOf(inventory, host)));
    return { inventory, facts: { ...(await gather(inventory)), balancers, balancerAddresses: all.balancerAddresses } };
}
