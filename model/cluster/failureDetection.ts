import { z } from "zod";
import { atLeast, Duration, optionalDuration, optionalSeconds } from "../duration";

/** Times of the leases by which schedulers and controller managers choose their leaders. */
export interface LeaderTimes {
    readonly leaseDuration: Duration;
    readonly renewDeadline: Duration;
    readonly retryPeriod: Duration;
}

/** Times after which a node counts as failed, and those of its kubelet, which must fit into them. */
export interface NodeTimes {
    readonly nodeGracePeriod: Duration;
    readonly evictAfter: Duration;
    readonly nodeLeaseDuration: Duration;
    readonly nodeStatusInterval: Duration;
    readonly connectionTimeout: Duration;
}

const seconds = (count: number) => Duration.seconds(count);

/**
 * `default`: what Kubernetes itself has since 1.32 (kubernetes#126287), written out. `fast`: Kubespray's "Fast Update and Fast
 * Reaction" (its docs/kubernetes-reliability.md) with leases and connections that fit, and twice its 30 s until pods move, for hosts
 * that boot quickly.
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
} as const satisfies Readonly<Record<string, { readonly leader: LeaderTimes; readonly node: NodeTimes }>>;

const { leader, node } = PRESETS.default;
const fast = { ...PRESETS.fast.leader, ...PRESETS.fast.node };

/** What a key means, and its time with the other preset. */
const time = (key: keyof typeof fast, description: string) =>
    ({ description: `${description} \`${fast[key]}\` with \`fast\`.`, later: "yes" }) as const;

export const leaderElectionSchema = z.strictObject({
    /** A Lease cuts off the rest, and one of 0 s elects nobody (client-go, `LeaseDurationSeconds`). */
    leaseDuration: optionalSeconds(leader.leaseDuration).meta(
        time(
            "leaseDuration",
            "How long the other candidates wait before they replace a crashed leader, in whole seconds.",
        ),
    ),
    renewDeadline: optionalDuration(leader.renewDeadline).meta(
        time(
            "renewDeadline",
            "How long a leader tries to renew its lease before it gives up; shorter than `leaseDuration`.",
        ),
    ),
    retryPeriod: optionalDuration(leader.retryPeriod).meta(
        time("retryPeriod", "Interval between attempts to acquire or renew the lease."),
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
        time("nodeGracePeriod", "How long a node can be unreachable before its pods are removed from their Services."),
    ),
    evictAfter: optionalSeconds(node.evictAfter).meta(
        time(
            "evictAfter",
            "How long after `nodeGracePeriod` the node's pods are evicted and recreated elsewhere, unless " +
                "they set their own tolerations. Applies to pods created after the change.",
        ),
    ),
    nodeLeaseDuration: optionalSeconds(node.nodeLeaseDuration).meta(
        time("nodeLeaseDuration", "Duration of the node's Lease. The kubelet renews it four times in this period."),
    ),
    nodeStatusInterval: optionalDuration(node.nodeStatusInterval).meta(
        time(
            "nodeStatusInterval",
            "How often the kubelet checks whether its node's status has changed, and its timeout for a response.",
        ),
    ),
    /** Less would leave the question or the answer no time at all. */
    connectionTimeout: optionalSeconds(node.connectionTimeout)
        .check(atLeast("3s"))
        .meta(time("connectionTimeout", "How long the kubelet keeps a dead connection to the API server open.")),
});

/** Both sections as they are written; all of it may be left out. */
export interface FailureDetectionConfig {
    readonly failureDetection: z.output<typeof failureDetectionSchema>;
    readonly leaderElection: z.output<typeof leaderElectionSchema>;
}

/** Lease times of schedulers and controller managers. */
export function leaderTimes({ failureDetection, leaderElection }: FailureDetectionConfig): LeaderTimes {
    return { ...PRESETS[failureDetection.preset ?? "default"].leader, ...written(leaderElection) };
}

/** Times of nodes; nothing for a cluster that says nothing of them, where no host and no program is told any. */
export function nodeTimes({
    failureDetection: { preset, ...times },
}: Pick<FailureDetectionConfig, "failureDetection">): NodeTimes | undefined {
    const own = written(times);
    if (preset === undefined && Object.keys(own).length === 0) return undefined;
    return { ...PRESETS[preset ?? "default"].node, ...own };
}

type Written<T> = { [K in keyof T]?: Exclude<T[K], undefined> };

/** Without keys that a program has left undefined. */
function written<T extends object>(times: T): Written<T> {
    return Object.fromEntries(Object.entries(times).filter(([, value]) => value !== undefined)) as Written<T>;
}
