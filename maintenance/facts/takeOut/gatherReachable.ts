import { hasOwnCni } from "../../../model/cluster/network";
import type { ClusterInventory } from "../../../model/inventory";
import { shortList } from "../../base/shortList";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import type { Reachable } from "../../cluster/hosts";
import { askEach } from "./gatherTakeOutFacts";

/** What nodes reach before a run. */
export interface ReachableFacts {
    /** By node. Missing with flannel, where everything must be reachable. */
    readonly reachable?: Readonly<Record<string, Reachable>>;
    /** Nodes that could not be probed. */
    readonly objections: readonly string[];
    readonly warnings: readonly string[];
}

/** The operator's CNI plugin may have policies that quorate cannot read, so a run requires only what these nodes reach before it. */
export async function gatherReachable(
    inventory: ClusterInventory,
    { hosts }: Pick<ClusterPorts, "hosts">,
    nodes: readonly string[],
): Promise<ReachableFacts> {
    if (!hasOwnCni(inventory)) return { objections: [], warnings: [] };
    const { answers, failed } = await askEach([...new Set(nodes)], (name) => hosts.reachable(name));
    const withoutDns = Object.keys(answers).filter((name) => answers[name]?.dns === false);
    const warning = `cluster DNS does not respond to ${shortList(withoutDns.sort())}, so it is not required afterwards`;
    return {
        reachable: answers,
        objections: Object.entries(failed).map(([name, why]) => `the pod network of ${name} cannot be probed: ${why}`),
        warnings: withoutDns.length === 0 ? [] : [warning],
    };
}
