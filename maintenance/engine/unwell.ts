import type { ClusterInventory } from "../../model/inventory";
import { HEALTH } from "../checks/checks";
import { reasons } from "../checks/judge";
import type { ClusterPorts } from "../cluster/clusterPorts";
import type { SharedFacts } from "../facts/sharedFacts";
import { gatherTakeOutFacts } from "../facts/takeOut/gatherTakeOutFacts";
import { errorLine } from "../base/errorLine";

/** What is wrong with a cluster from which nobody is about to go, in words. */
export function unwellBy(facts: SharedFacts): string[] {
    return reasons(HEALTH, { ...facts, runId: "", going: [] });
}

/** The same, asked now; that it cannot be asked is wrong as well. */
export async function unwellNow(inventory: ClusterInventory, ports: ClusterPorts): Promise<string[]> {
    try {
        return unwellBy(await gatherTakeOutFacts(inventory, ports, { drained: [], sentinelOf: [], underWay: [] }));
    } catch (error) {
        return [`it cannot be asked (${errorLine(error)})`];
    }
}
