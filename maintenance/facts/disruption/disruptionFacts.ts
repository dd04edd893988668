import type { VipObstacle } from "../../cluster/address";
import type { ClusterInventory } from "../../../model/inventory";
import type { BalancerView } from "../../cluster/balancers";
import type { EtcdView } from "../../cluster/etcd";
import type { AvailabilityGap } from "../../cluster/gaps";
import type { NodeView, Rebooter } from "../../cluster/nodes";
import type { BudgetView, EvictablePod, PodFault, PodObstacle, StorageLayout } from "../../cluster/pods";
import type { SinglePod } from "../../cluster/rollouts";
import type { HealthResult } from "../../cluster/health";
import type { RunBaseline } from "../../cluster/runBaseline";
import type { PodRisks, ReplacementResult } from "../../cluster/impact";
import type { MovableIngress } from "../../cluster/services";

/** A pod whose eviction the API server would refuse now. */
export interface BlockedPod {
    readonly pod: EvictablePod;
    /** `namespace/name`; empty when something else than a budget blocks. */
    readonly budget: string;
    readonly reason: string;
}

/** Everything that is known before a host is touched. Plain data: planner and gates read only this. */
export interface DisruptionFacts {
    readonly inventory: ClusterInventory;
    /** Hosts without SSH, with the reason. */
    readonly unreachable: Readonly<Record<string, string>>;
    /** Hosts whose packages ask for a reboot; empty when it was not asked for. */
    readonly rebootRequired: readonly string[];
    /** Hosts that were asked, too, and cannot tell. */
    readonly rebootUnknown: readonly string[];
    /** By host, its present boot id, as the host itself says; missing where it was not asked or does not answer. */
    readonly bootIds: Readonly<Record<string, string>>;
    readonly nodes: readonly NodeView[];
    /** A text says why etcd does not answer. */
    readonly etcd: EtcdView | string;
    /** By control plane, why its API server is not ready, as it says itself; empty when it is. */
    readonly apiServers: Readonly<Record<string, string>>;
    readonly balancers: readonly BalancerView[];
    /** Queried only if a server is down. Without it, every server has to be up. */
    readonly movableIngress?: readonly MovableIngress[] | undefined;
    /** Load balancers that have the virtual address. */
    readonly addressOwners: readonly string[];
    /** Not read by the gates: the move checks them again. */
    readonly vipObstacles?: readonly VipObstacle[] | undefined;
    /** On quorate's own clusters, only before a plan. */
    readonly rebooters?: readonly Rebooter[];
    /** Pods to evict from the hosts in question. */
    readonly pods: readonly EvictablePod[];
    readonly budgets: readonly BudgetView[];
    /** Only where hosts of a zone could share a batch. */
    readonly storageLayout?: StorageLayout | undefined;
    /** Empty when it was not asked for, as the next two. */
    readonly blocked: readonly BlockedPod[];
    /** Those of the pods to evict that are the only one of their owner; empty when it was not asked for. */
    readonly singles: readonly SinglePod[];
    /** Why these credentials may evict nothing, in the server's words; empty when they may. */
    readonly forbidden: string;
    /** What the API's objects say against moving the pods. */
    readonly obstacles: readonly PodObstacle[];
    /** By pod UID; only before a plan. */
    readonly risks?: Readonly<Record<string, PodRisks>>;
    /** Replacement pods that did not pass a dry run; only before a plan. */
    readonly replacements?: readonly ReplacementResult[];
    /** What is already unhealthy on the hosts in question; empty when it was not asked for. */
    readonly faults: readonly PodFault[];
    /** What the run accepts as it is. Without it, every fault and every doubt about a pod is a refusal. */
    readonly baseline?: RunBaseline | undefined;
    /** Only before a plan that drains a node. */
    readonly health?: readonly HealthResult[] | undefined;
    /** Why the proof of a host's ingress would prove no route; empty when it would, or when it was not asked for. */
    readonly ingressDoubt: string;
    /** Only before a plan for another installer's cluster. */
    readonly gaps?: readonly AvailabilityGap[];
}

/** What of it concerns moving pods, and the API alone knows. */
export type PodFacts = Pick<
    DisruptionFacts,
    "nodes" | "pods" | "blocked" | "singles" | "obstacles" | "budgets" | "baseline"
>;

/** What a gate evaluates. */
export interface GateFacts {
    readonly facts: DisruptionFacts;
    /** Describes another command that is changing the hosts. `pulumi up` may start while a run is stopped, and changes workers at any time. */
    readonly concurrent: string | undefined;
}
