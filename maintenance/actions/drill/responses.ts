import { PRESETS } from "../../../model/cluster/failureDetection";
import type { ClusterInventory } from "../../../model/inventory";
import { holderHost, isRenewed } from "../../checks/leases";
import { settableBalancers } from "../../ports/balancers";
import type { FaultObserver } from "../../ports/faults";
import type { LeaderReadings, LeaseFacts } from "../../ports/leaders";
import { CHECK_TIMES } from "../../adapters/loadBalancers/gaps/checkGaps";
import { electsApiAddress } from "../../adapters/loadBalancers/design";
import type { DrillFacts } from "./targets";

// The reactions that a drill expects of the cluster, such as a new etcd leader or a moved VIP: how each is detected,
// and the likely cause if it comes too late.

/** A fault that was injected. */
export interface Incident {
    readonly host: string;
    /** The drill's target, which names the Lease of a scheduler or controller manager. */
    readonly target: string;
    readonly before: DrillFacts;
    /** etcd's term just before the fault; 0 or undefined if unknown. */
    readonly etcdTerm?: number | undefined;
}

/** How the cluster reacts to a fault. */
export interface Response {
    /** As in "the VIP moved". */
    readonly title: string;
    /** Queries only hosts that have no fault. May throw while the cluster fails over. */
    hasHappened(incident: Incident, cluster: FaultObserver & LeaderReadings): Promise<boolean>;
    /** The likeliest reason that it took longer than `limit` seconds. */
    cause(incident: Incident, limit: number): string;
    /** Like `cause`, for a cluster from another installer, whose settings are not in a Pulumi stack. */
    causeWithoutStack(inventory: ClusterInventory): string;
    /** False where quorate cannot observe it. */
    isVisible?(before: DrillFacts): boolean;
    /** The configured delay, in seconds, before the cluster reacts. */
    delay?(inventory: ClusterInventory): number;
}

const leaseOf = (leases: readonly LeaseFacts[], name: string) => leases.find((lease) => lease.name === name);

const RESPONSES = {
    "out-of-rotation": {
        title: "the load balancers marked the API server down",
        // A hand-written HAProxy without an admin socket lists no servers.
        isVisible: ({ balancers }) => balancers.some(({ servers }) => servers.some(({ purpose }) => purpose === "api")),
        causeWithoutStack: () =>
            `the health check is too slow; in HAProxy's API backend, set \`${CHECK_TIMES.join("` and `")}\``,
        async hasHappened({ host }, cluster) {
            const servers = (await cluster.balancers()).flatMap((balancer) => balancer.servers);
            const own = servers.filter((server) => server.purpose === "api" && server.host === host);
            return own.length > 0 && own.every(({ up }) => !up);
        },
        cause({ before }, limit) {
            const backends = settableBalancers(before.inventory).flatMap((balancer) => balancer.backends);
            const seconds = (backends.find(({ purpose }) => purpose === "api")?.noticesWithinMs ?? 0) / 1000;
            return seconds > limit
                ? `the health check is too slow: it takes up to ${seconds} s to fail; lower endpoint.apiCheck's interval, timeout or fall`
                : "the load balancers' health check is slower than configured; compare them with the stack: `quorate diff`";
        },
    },
    "etcd-election": {
        title: "etcd elected a leader",
        async hasHappened({ host, before, etcdTerm = 0 }, cluster) {
            const leader = await cluster.etcdLeader();
            // A killed member can restart in time to win the election.
            if (leader === host) return etcdTerm > 0 && (await cluster.etcdTerm()) > etcdTerm;
            return before.inventory.etcd.members.some((member) => member.host === leader);
        },
        cause: () => "check etcd.electionTimeout, and the latency of the other members' disks and network",
        causeWithoutStack: () =>
            "check etcd's --election-timeout, and the latency of the other members' disks and network",
    },
    "lease-takeover": {
        title: "another control plane acquired the Lease",
        async hasHappened({ host, target, before }, cluster) {
            const lease = leaseOf(await cluster.leases(), target);
            if (!lease?.holder || lease.holder === leaseOf(before.leases, target)?.holder) return false;
            return holderHost(lease, before.inventory, before.hostnames) !== host;
        },
        causeWithoutStack: () =>
            "check its flags --leader-elect and --leader-elect-lease-duration, and that it runs on the other control planes",
        cause({ target, before }) {
            const lease = leaseOf(before.leases, target);
            if (lease !== undefined && isRenewed(lease, before.observedAt))
                return `its Lease lasts ${lease.durationSeconds} s; check leaderElection.leaseDuration, and that ${target} runs on the other control planes`;
            return `leader election is off: no ${target} renewed the Lease even before the fault; check its --leader-elect flag: \`quorate diff\``;
        },
    },
    "vip-failover": {
        title: "another load balancer took the VIP",
        hasHappened: async (_, cluster) => (await cluster.addressOwner()) !== undefined,
        cause: ({ before }) =>
            `endpoint.advertInterval is ${before.inventory.endpoint.advertIntervalMs} ms, and a failover takes up to four intervals; also read \`journalctl -u keepalived\` on the other load balancers`,
        causeWithoutStack: (inventory) =>
            electsApiAddress(inventory)
                ? "check kube-vip's vip_leaseduration, and read its logs on the other control planes"
                : "keepalived needs an `advert_int` of at most 1, and a track_script that sends HAProxy a request, with `interval 1` and `fall 2`",
    },
    "node-not-ready": {
        title: "the node became NotReady",
        delay: ({ nodeGracePeriodMs = PRESETS.default.node.nodeGracePeriod.milliseconds }) => nodeGracePeriodMs / 1000,
        hasHappened: async ({ host }, cluster) =>
            (await cluster.nodeStates()).some(({ name, condition }) => name === host && condition !== "Ready"),
        cause: () => "check that kube-controller-manager has a leader: `quorate status`",
        causeWithoutStack: () =>
            "check kube-controller-manager's --node-monitor-grace-period, because the limit assumes the default",
    },
} as const satisfies Readonly<Record<string, Response>>;

export type ResponseName = keyof typeof RESPONSES;

/** The reaction that a drill expects of this cluster, and its time limit in seconds. */
export function expectedResponse(
    { response }: { readonly response?: readonly [name: ResponseName, limit: number] },
    before: DrillFacts,
): (Response & { readonly limit: number }) | undefined {
    if (response === undefined) return undefined;
    const found: Response = RESPONSES[response[0]];
    if (found.isVisible?.(before) === false) return undefined;
    return { ...found, limit: response[1] + (found.delay?.(before.inventory) ?? 0) };
}
