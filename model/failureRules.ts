import { type NodeTimes, leaderTimes, nodeTimes } from "./cluster/failureDetection";
import type { ClusterConfig } from "./clusterFields";
import { type ConfigProblem, problem, problemIf } from "./configError";
import { Duration } from "./duration";

/**
 * Checks the constraints of client-go's leader election. A violation would stop the component on every control plane.
 */
export function leaseTimes(config: ClusterConfig): ConfigProblem[] {
    const { leaseDuration, renewDeadline, retryPeriod } = leaderTimes(config);
    return [
        ...problemIf(
            !leaseDuration.isLongerThan(renewDeadline),
            "leaderElection.leaseDuration",
            `${leaseDuration} is not longer than renewDeadline ${renewDeadline}; increase it`,
        ),
        ...problemIf(
            !renewDeadline.isLongerThan(retryPeriod.times(1.2)),
            "leaderElection.renewDeadline",
            `${renewDeadline} is not longer than 1.2 x retryPeriod ${retryPeriod}; increase it`,
        ),
    ];
}

/**
 * Status updates that must fit into the grace period. kubelet also renews its Lease four times in each lease duration
 * (`nodeLeaseRenewIntervalFraction`).
 */
const STATUS_ATTEMPTS = 4;

/**
 * Lists the kubelet timings that do not fit into a node grace period, each with its key. A healthy node must never be
 * marked NotReady, because its pods would be removed from their Services. Kubernetes documents the constraints in
 * pkg/controller/nodelifecycle ("There are several constraints"); see also TRAPS 22.
 */
export function tooLongFor(grace: Duration, times: NodeTimes): readonly string[] {
    const needed: readonly (readonly [key: string, time: Duration])[] = [
        ["nodeLeaseDuration", times.nodeLeaseDuration],
        [`${STATUS_ATTEMPTS} x nodeStatusInterval`, times.nodeStatusInterval.times(STATUS_ATTEMPTS)],
        ["connectionTimeout", times.connectionTimeout],
    ];
    return needed.filter(([, time]) => !grace.isLongerThan(time)).map(([key, time]) => `${key}, ${time}`);
}

/** How long a reinstalled host waits for its old Node to become NotReady (steps/workers/join.sh). */
const LONGEST_GRACE = Duration.seconds(120);

/** The node grace period must be longer than the kubelet's timings, and no longer than a reinstalled host waits. */
export function graceOutlastsReports(config: ClusterConfig): ConfigProblem[] {
    const times = nodeTimes(config);
    if (times === undefined) return [];
    const { nodeGracePeriod: grace } = times;
    const graceProblem = (message: string) => problem("failureDetection.nodeGracePeriod", `${grace} is ${message}`);
    const short = tooLongFor(grace, times).map((time) =>
        graceProblem(`not longer than ${time}; increase it, or reduce that setting`),
    );
    if (!grace.isLongerThan(LONGEST_GRACE)) return short;
    return [...short, graceProblem(`longer than reinstalled hosts wait; write ${LONGEST_GRACE} or less`)];
}

/** How often kube-controller-manager checks the nodes (`--node-monitor-period`). */
const NODE_MONITOR_PERIOD = Duration.seconds(5);

/** A node that recovers must have time to report its status, and to be marked Ready, before its pods are evicted. */
export function evictionOutlastsReturn(config: ClusterConfig): ConfigProblem[] {
    const times = nodeTimes(config);
    if (times === undefined) return [];
    const { evictAfter, nodeStatusInterval } = times;
    const least = nodeStatusInterval.plus(NODE_MONITOR_PERIOD);
    if (!least.isLongerThan(evictAfter)) return [];
    const message =
        `${evictAfter} is shorter than the ${least} that a recovered node needs to be marked Ready; write ` +
        `${least} or more`;
    return [problem("failureDetection.evictAfter", message)];
}
