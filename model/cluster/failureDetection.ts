import { z } from "zod";
import { atLeast, Duration, optionalDuration, optionalSeconds } from "../duration";
import { defined } from "../records";

/** Leader election timings of kube-scheduler and kube-controller-manager. */
export type LeaderTimes = typeof PRESETS.default.leader;

/** The timings that decide when a node counts as failed, and the kubelet's timings, which must fit within them. */
export type NodeTimes = typeof PRESETS.default.node;

const seconds = (count: number) => Duration.seconds(count);

/**
 * `default`: the defaults of Kubernetes since 1.32 (kubernetes#126287). `fast`: Kubespray's "Fast Update and Fast
 * Reaction" (its docs/kubernetes-reliability.md), with lease and connection timings to match. Pods are evicted after 60
 * s instead of Kubespray's 30 s, so that a host that reboots quickly keeps them.
 */
export const PRESETS = {
    default: {
        leader: { leaseDuration: seconds(15), renewDeadline: seconds(10), retryPeriod: seconds(2) },
        node: {
            nodeGracePeriod: seconds(50),
            evictAfter: seconds(300),
            nodeLeaseDuration: seconds(40),
            nodeStatusInterval: seconds(10),
            connectionTimeout: seconds(45),
        },
    },
    fast: {
        leader: { leaseDuration: seconds(8), renewDeadline: seconds(5), retryPeriod: seconds(1) },
        node: {
            nodeGracePeriod: seconds(20),
            evictAfter: seconds(60),
            nodeLeaseDuration: seconds(12),
            nodeStatusInterval: seconds(4),
            connectionTimeout: seconds(12),
        },
    },
} as const;

const { leader, node } = PRESETS.default;
const fast = { ...PRESETS.fast.leader, ...PRESETS.fast.node };

/** A key's description, followed by its value in the `fast` preset. */
const timingMeta = (key: keyof typeof fast, description: string) =>
    ({ description: `${description} \`${fast[key]}\` with \`fast\`.`, later: "yes" }) as const;

export const leaderElectionSchema = z.strictObject({
    /**
     * Whole seconds only: a Lease truncates fractions, and a 0 s lease elects no leader (client-go,
     * `LeaseDurationSeconds`).
     */
    leaseDuration: optionalSeconds(leader.leaseDuration).meta(
        timingMeta(
            "leaseDuration",
            "How long the other candidates wait before they replace a crashed leader, in whole seconds.",
        ),
    ),
    renewDeadline: optionalDuration(leader.renewDeadline).meta(
        timingMeta(
            "renewDeadline",
            "How long a leader tries to renew its lease before it gives up; shorter than `leaseDuration`.",
        ),
    ),
    retryPeriod: optionalDuration(leader.retryPeriod).meta(
        timingMeta("retryPeriod", "Interval between attempts to acquire or renew the lease."),
    ),
});

export const failureDetectionSchema = z.strictObject({
    preset: z
        .enum(["default", "fast"])
        .optional()
        .meta({
            description:
                "`default`: the Kubernetes defaults. `fast`: shorter timings for the keys below and for " +
                "`leaderElection`, at the cost of more writes to etcd. A timing that you set overrides the " +
                "preset.",
            later: "yes",
        }),
    nodeGracePeriod: optionalDuration(node.nodeGracePeriod).meta(
        timingMeta(
            "nodeGracePeriod",
            "How long a node can be unreachable before its pods are removed from their Services.",
        ),
    ),
    evictAfter: optionalSeconds(node.evictAfter).meta(
        timingMeta(
            "evictAfter",
            "How long after `nodeGracePeriod` the node's pods are evicted and recreated elsewhere, unless " +
                "they set their own tolerations. Applies to pods created after the change.",
        ),
    ),
    nodeLeaseDuration: optionalSeconds(node.nodeLeaseDuration).meta(
        timingMeta(
            "nodeLeaseDuration",
            "Duration of the node's Lease. The kubelet renews it four times in this period.",
        ),
    ),
    nodeStatusInterval: optionalDuration(node.nodeStatusInterval).meta(
        timingMeta(
            "nodeStatusInterval",
            "How often the kubelet checks whether its node's status has changed, and its timeout for a response.",
        ),
    ),
    /**
     * The timeout is split into the idle time before a ping and the wait for its response. Below 3 s, one of them would
     * be zero.
     */
    connectionTimeout: optionalSeconds(node.connectionTimeout)
        .check(atLeast("3s"))
        .meta(timingMeta("connectionTimeout", "How long the kubelet keeps a dead connection to the API server open.")),
});

/** Both sections as the user wrote them. Every key is optional. */
export interface FailureDetectionConfig {
    readonly failureDetection: z.output<typeof failureDetectionSchema>;
    readonly leaderElection: z.output<typeof leaderElectionSchema>;
}

/** The effective leader election timings: the preset, overridden by each key that is set. */
export function leaderTimes({ failureDetection, leaderElection }: FailureDetectionConfig): LeaderTimes {
    return { ...PRESETS[failureDetection.preset ?? "default"].leader, ...defined(leaderElection) };
}

/**
 * The effective node timings. Undefined if the cluster configures none, in which case quorate sets none on any host.
 */
export function nodeTimes({
    failureDetection: { preset, ...times },
}: Pick<FailureDetectionConfig, "failureDetection">): NodeTimes | undefined {
    const overrides = defined(times);
    if (preset === undefined && Object.keys(overrides).length === 0) return undefined;
    return { ...PRESETS[preset ?? "default"].node, ...overrides };
}
