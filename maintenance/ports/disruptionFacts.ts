import type { ClusterInventory } from "../../model/inventory";
import type { VipObstacle } from "./address";
import type { BalancerView } from "./balancers";
import type { EtcdView } from "./etcd";
import type { AvailabilityGap } from "./gaps";
import type { HealthResult } from "./health";
import type { PodRisks, ReplacementResult } from "./impact";
import type { NodeView, Rebooter } from "./nodes";
import type { BudgetView, EvictablePod, PodFault, PodObstacle, ServingPod, StorageLayout, SinglePod } from "./pods";
import type { RunBaseline } from "./runBaseline";
import type { MovableIngress } from "./services";

/** A pod whose eviction the API server would refuse now. */
export interface BlockedPod {
    readonly pod: EvictablePod;
    /** The PDB as `namespace/name`; empty if something other than a PDB blocks the eviction. */
    readonly budget: string;
    readonly reason: string;
}

/**
 * Everything that is known before a host is touched. It is plain data, and the only input of the planner and the gates.
 */
export interface DisruptionFacts {
    readonly inventory: ClusterInventory;
    /** The hosts that SSH cannot reach, with the reason. */
    readonly unreachable: Readonly<Record<string, string>>;
    /** The hosts whose packages require a reboot; empty if that was not queried. */
    readonly rebootRequired: readonly string[];
    /** The hosts that were queried, but cannot determine whether they need a reboot. */
    readonly rebootUnknown: readonly string[];
    /** Each host's current boot ID, read on the host; missing if it was not queried or did not respond. */
    readonly bootIds: Readonly<Record<string, string>>;
    readonly nodes: readonly NodeView[];
    /** A string is the error if etcd did not respond. */
    readonly etcd: EtcdView | string;
    /** By control plane, why its API server's `/readyz` fails; undefined if it is ready. No key: it was not queried. */
    readonly apiServers: Readonly<Record<string, string | undefined>>;
    readonly balancers: readonly BalancerView[];
    /** Queried only if a server is down. Without it, every server has to be up. */
    readonly movableIngress?: readonly MovableIngress[] | undefined;
    /** The load balancers that hold the virtual IP (VIP). */
    readonly addressOwners: readonly string[];
    /** Why the VIP could not move. Gates do not read this, because the move checks it again. */
    readonly vipObstacles?: readonly VipObstacle[] | undefined;
    /** Other tools that reboot nodes. On a cluster that quorate created, they are read only before a plan. */
    readonly rebooters?: readonly Rebooter[];
    /** The pods to evict from the selected hosts. */
    readonly pods: readonly EvictablePod[];
    readonly budgets: readonly BudgetView[];
    /** The failure domains of storage operators. Read only if hosts of a zone could share a batch. */
    readonly storageLayout?: StorageLayout | undefined;
    /** The pods whose eviction failed a dry run. Like `singles`, it is empty if it was not queried. */
    readonly blocked: readonly BlockedPod[];
    /** The pods to evict that are their owner's only replica. */
    readonly singles: readonly SinglePod[];
    /** The API server's message if these credentials may not evict pods; undefined if they may, or if not queried. */
    readonly forbidden?: string | undefined;
    /** The problems with evicting the pods that are evident from the API objects. */
    readonly obstacles: readonly PodObstacle[];
    /** By pod UID; only before a plan. */
    readonly risks?: Readonly<Record<string, PodRisks>>;
    /** Replacement pods that did not pass a dry run; only before a plan. */
    readonly replacements?: readonly ReplacementResult[];
    /** What is already unhealthy on the selected hosts; empty if it was not queried. */
    readonly faults: readonly PodFault[];
    /**
     * The existing faults that the run tolerates. Without a baseline, every fault and every inconclusive check of a pod
     * is a refusal.
     */
    readonly baseline?: RunBaseline | undefined;
    /** The results of the health checks. Read only before a plan that drains a node. */
    readonly health?: readonly HealthResult[] | undefined;
    /** Why the ingress verification would be inconclusive; undefined if it would not, or if it was not queried. */
    readonly whyIngressInconclusive?: string | undefined;
    /** The availability gaps. Read only before a plan for another installer's cluster. */
    readonly gaps?: readonly AvailabilityGap[];
    /** The pods of all nodes that get requests from a Service. Read only for the choice of batches. */
    readonly serving?: readonly ServingPod[];
    /** The UIDs of the pods that get their replacement first. Read only for the choice of batches. */
    readonly replacedFirst?: ReadonlySet<string>;
    /** What the choice of batches uses in place of these facts. A string is the error if it could not be read. */
    readonly forBatches?: BatchFacts | string;
}

/** The facts about pods that decide which workers may share a batch, including the pods that are not evicted. */
export type BatchFacts = Partial<Pick<DisruptionFacts, "pods" | "budgets" | "obstacles" | "risks" | "serving">>;

/** The facts about evicting pods, which all come from the Kubernetes API. */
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

/** The facts from which each host's zone is determined. */
export interface ZoneFacts {
    readonly inventory: Pick<ClusterInventory, "hosts">;
    readonly nodes: readonly Pick<NodeView, "name" | "zone">[];
}

/** By host, its `zone`, or else its node's label. A host with neither is missing. */
export function hostZones({ inventory, nodes }: ZoneFacts): ReadonlyMap<string, string> {
    return new Map([...nodes, ...inventory.hosts].flatMap(({ name, zone }) => (zone ? [[name, zone]] : [])));
}

/**
 * Groups items by zone, and keeps their order within each. Zones are in the order of their last items, so what was put last, such as
 * the etcd leader, stays last. Items without a zone form a group of their own.
 */
export function byZone<T>(items: readonly T[], zoneOf: (item: T) => string | undefined): T[][] {
    return [...Map.groupBy(items.toReversed(), zoneOf).values()].map((group) => group.reverse()).reverse();
}

/** Compares hosts by the names of their zones; those without one come last. */
export function zoneOrder(facts: ZoneFacts): (a: string, b: string) => number {
    const zones = hostZones(facts);
    const names = [...new Set(zones.values())].sort(new Intl.Collator("en", { numeric: true }).compare);
    const rank = (host: string): number => (zones.has(host) ? names.indexOf(zones.get(host) ?? "") : names.length);
    return (a, b) => rank(a) - rank(b);
}
