import { hasOwnCni } from "../../../model/cluster/network";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { shortList } from "../../base/shortList";
import { untilOrLast } from "../../base/until";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import type { Reachable } from "../../cluster/hosts";
import type { Report } from "../../cluster/report";
import { askEach } from "./gatherDisruptionFacts";

/** Outlasts a dropped connection or an API server that restarts. */
const RETRY_FOR = Duration.seconds(15);

/** What nodes reach before a run. */
export interface ReachableFacts {
    /** By node. Missing with flannel, where everything must be reachable. */
    readonly reachable?: Readonly<Record<string, Reachable>>;
    /** Nodes that could not be probed, also on a retry. */
    readonly objections: readonly string[];
    readonly warnings: readonly string[];
}

/** The operator's CNI plugin may have policies that quorate cannot read, so a run requires only what these nodes reach before it. */
export async function gatherReachable(
    inventory: ClusterInventory,
    { hosts, clock }: Pick<ClusterPorts, "hosts" | "clock">,
    nodes: readonly string[],
    report: Report,
): Promise<ReachableFacts> {
    if (!hasOwnCni(inventory)) return { objections: [], warnings: [] };
    const answers: Record<string, Reachable> = {};
    const objections = await untilOrLast({
        deadline: RETRY_FOR,
        interval: Duration.seconds(3),
        clock,
        async observe() {
            const left = [...new Set(nodes)].filter((name) => !Object.hasOwn(answers, name));
            const { answers: found, failed } = await askEach(left, (name) => hosts.reachable(name));
            Object.assign(answers, found);
            return Object.entries(failed).map(([name, why]) => `the pod network of ${name} cannot be probed: ${why}`);
        },
        satisfied: (failed) => failed.length === 0,
        describe: (failed) => failed.join("; "),
        report,
    });
    const withoutDns = Object.keys(answers).filter((name) => answers[name]?.dns === false);
    const warning = `cluster DNS does not respond to ${shortList(withoutDns.sort())}, so it is not required afterwards`;
    return { reachable: answers, objections, warnings: withoutDns.length === 0 ? [] : [warning] };
}
