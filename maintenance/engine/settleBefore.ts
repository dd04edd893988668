import { Duration } from "../../model/duration";
import type { ClusterPorts } from "../cluster/clusterPorts";
import type { TakeOutFacts } from "../facts/takeOut/takeOutFacts";
import { LOOK_INTERVAL } from "../phases/gate/gate";
import { DeadlineError, until } from "../base/until";
import { unwellBy, unwellNow } from "./unwell";

/** Longer than etcd takes to elect a leader, API servers to see it, and a balancer to check them twice. */
const PASSING = Duration.seconds(15);

/**
 * Facts for a plan, gathered anew when the cluster was unwell only for a moment: while etcd elected a leader, a node's container runtime
 * did not answer, or a server got no processor time. A host that is down is told at once.
 * @param report told what is waited for
 */
export async function settleBefore<Facts extends TakeOutFacts>(
    gather: () => Promise<Facts>,
    ports: ClusterPorts,
    report: (line: string) => void,
): Promise<Facts> {
    const first = await gather();
    const { inventory, unreachable } = first;
    if (Object.keys(unreachable).length > 0 || unwellBy(first).length === 0) return first;
    try {
        await until({
            what: "the cluster to be well",
            deadline: PASSING,
            interval: LOOK_INTERVAL,
            clock: ports.clock,
            observe: () => unwellNow(inventory, ports),
            satisfied: (found) => found.length === 0,
            describe: (found) => found.join("; "),
            report,
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
    }
    return gather();
}
