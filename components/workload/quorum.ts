import type { ClusterConfig } from "../../model/clusterConfig";
import { nodesInService } from "../../model/hosts";
import { type Rule, problemIf } from "../../model/rules";
import { tolerates } from "../../model/tolerates";
import { labelsOf, taintsOf } from "../../steps/cluster/nodesScript";
import { thisRun } from "../cluster/settings/records";
import { evictable, mostReplicas } from "./disruptionBudget";
import type { StatefulWorkload } from "./statefulArgs";

const OPT_OUT = "or set quorum: false if the replicas need no majority";

/** Rules for what lets a drain cost a workload its majority. Nodes are known if the program has declared its cluster. */
export async function quorumWarnings(): Promise<Rule<StatefulWorkload>[]> {
    const cluster = await thisRun().cluster;
    return [budgetKeepsMajority, (args) => (cluster === undefined ? [] : nodesKeepMajority(args, cluster))];
}

/** How many replicas may be down at once. Fewer than three have no majority to keep. */
function tolerated(args: StatefulWorkload): number {
    return args.quorum && mostReplicas(args) >= 3 ? Math.floor((mostReplicas(args) - 1) / 2) : Infinity;
}

function budgetKeepsMajority(args: StatefulWorkload) {
    const [replicas, most] = [mostReplicas(args), tolerated(args)];
    const evicted = evictable(args, replicas);
    return problemIf(
        evicted > most,
        "maxUnavailable",
        `drains can evict ${evicted} of ${replicas} replicas, which leaves no majority; write at most ${most}, ${OPT_OUT}`,
    );
}

/** Counts the nodes by the pod's node selector and tolerations. An affinity can only leave fewer. */
function nodesKeepMajority(args: StatefulWorkload, cluster: ClusterConfig) {
    const { nodeSelector = {}, tolerations = [] } = args.pod ?? {};
    const { length: nodes } = nodesInService(cluster).filter(
        (host) =>
            Object.entries(nodeSelector).every(([key, value]) => labelsOf(cluster, host)[key] === value) &&
            taintsOf(cluster, host).every(
                (taint) => taint.effect === "PreferNoSchedule" || tolerations.some((each) => tolerates(each, taint)),
            ),
    );
    const replicas = mostReplicas(args);
    const needed = Math.ceil(replicas / tolerated(args));
    return problemIf(
        nodes < needed,
        "replicas",
        `${replicas} replicas can run on ${nodes} of the nodes of ${cluster.name}, but need ${needed} to keep a ` +
            `majority while one is down; add nodes, ${OPT_OUT}`,
    );
}
