import { type NodeTimes, leaderTimes, nodeTimes } from "./cluster/failureDetection";
import type { ClusterConfig } from "./clusterConfig";
import type { ConfigProblem } from "./configError";
import { Duration } from "./duration";
import { problem } from "./rule";

/** client-go refuses anything else at start, on every control plane at once. */
export function leaseTimes(config: ClusterConfig): ConfigProblem[] {
    const { leaseDuration, renewDeadline, retryPeriod } = leaderTimes(config);
    const problems: ConfigProblem[] = [];
    if (!leaseDuration.isLongerThan(renewDeadline)) {
        problems.push(
            problem(
                "leaderElection.leaseDuration",
                `${leaseDuration} is not longer than renewDeadline ${renewDeadline}; increase it`,
            ),
        );
    }
    if (!renewDeadline.isLongerThan(retryPeriod.times(1.2))) {
        problems.push(
            problem(
                "leaderElection.renewDeadline",
                `${renewDeadline} is not longer than 1.2 x retryPeriod ${retryPeriod}; increase it`,
            ),
        );
    }
    return problems;
}

/** A kubelet has so many tries, as with its lease, which it renews after a quarter (`nodeLeaseRenewIntervalFraction`). */
const TRIES = 4;

/**
 * What of a kubelet's times does not fit into a grace period, each with its key. A node that lives must never count as failed: its
 * pods would leave their Services. What is needed for that stands beside the grace period in kubernetes
 * (pkg/controller/nodelifecycle, "There are several constraints"; TRAPS 22).
 */
export function tooLongFor(grace: Duration, times: NodeTimes): readonly string[] {
    const needed: readonly (readonly [key: string, time: Duration])[] = [
        ["nodeLeaseDuration", times.nodeLeaseDuration],
        [`${TRIES} x nodeStatusInterval`, times.nodeStatusInterval.times(TRIES)],
        ["connectionTimeout", times.connectionTimeout],
    ];
    return needed.filter(([, time]) => !grace.isLongerThan(time)).map(([key, time]) => `${key}, ${time}`);
}

/** A host that was installed anew waits so long for its old node to be given up (steps/workers/join.sh). */
const LONGEST_GRACE = Duration.seconds(120);

/** Kubelets have the time that they need to be heard, and nobody waits for ever. */
export function graceOutlastsReports(config: ClusterConfig): ConfigProblem[] {
    const times = nodeTimes(config);
    if (times === undefined) return [];
    const { nodeGracePeriod: grace } = times;
    const wrong = (message: string) => problem("failureDetection.nodeGracePeriod", `${grace} is ${message}`);
    const short = tooLongFor(grace, times).map((time) =>
        wrong(`not longer than ${time}; increase it, or reduce that setting`),
    );
    if (!grace.isLongerThan(LONGEST_GRACE)) return short;
    return [...short, wrong(`longer than reinstalled hosts wait; write ${LONGEST_GRACE} or less`)];
}

/** kube-controller-manager looks at nodes so often (`--node-monitor-period`). */
const LOOKS = Duration.seconds(5);

/** A node that is back keeps its pods: it says so, and that is seen, before they are evicted. */
export function evictionOutlastsReturn(config: ClusterConfig): ConfigProblem[] {
    const times = nodeTimes(config);
    if (times === undefined) return [];
    const { evictAfter, nodeStatusInterval } = times;
    const least = nodeStatusInterval.plus(LOOKS);
    if (!least.isLongerThan(evictAfter)) return [];
    const message =
        `${evictAfter} is shorter than the ${least} that a recovered node needs to be marked Ready; write ` +
        `${least} or more`;
    return [problem("failureDetection.evictAfter", message)];
}
