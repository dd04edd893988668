import type { ServerAdminState } from "../../../../../maintenance/ports/balancers";
import type { DrainRecord } from "../../../../../maintenance/ports/drains";
import type { FaultRecord } from "../../../../../maintenance/ports/faultRecord";
import type { Resources } from "../../../../../maintenance/ports/nodes";
import type { PowerRecord } from "../../../../../maintenance/ports/power";
import type { LeaseRecord } from "../../../../../maintenance/ports/runStore";
import type { UnattendedState } from "../../../../../maintenance/ports/unattended";
import { isNode } from "../../../../../model/hosts";
import { inventoryMembers, type ClusterInventory, type InventoryHost } from "../../../../../model/inventory";
import { memberOn } from "../../../../../steps/cluster/inventory";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { addLocalWorkloads } from "./localWorkloads";
import type { Random } from "./random";
import type { SimReleases } from "./simReleases";
import type { SimRook } from "./simRook";
import type { Keys } from "./simRotation";

/** How a host's reboot fails. */
export type BootFailure = "none" | "never-back" | "same-boot-id" | "not-ready";

export interface SimHost {
    readonly host: InventoryHost;
    /** Its node's zone label. */
    zone?: string;
    trouble: BootFailure;
    boots: number;
    /** The simulated time from which the host is reachable. */
    upAt: number;
    /** The simulated time from which its node and pods are ready. */
    readyAt: number;
    notReadyAt?: number;
    /** Whether the host is powered off. False for a host that hangs. */
    isOff?: boolean;
    /** How often a fence agent has turned it off. */
    powerCuts?: number;
    hasDeadBmc?: boolean;
    isSuspended?: boolean;
    /** Since when its node has the out-of-service taint. */
    taintedAt?: number;
    kernelLog?: string[];
    /** Who cordoned the node: a run's ID, or `human`. */
    cordonedBy: string | undefined;
    avoided: boolean;
    /** When its kubelet and API server were stopped, until something starts them. */
    apiStoppedAt: number | undefined;
    /** A renewal has stopped its etcd member, which kubelet starts again. */
    isMemberStopped?: boolean;
    /** The time until which kubelet is paused. */
    pausedUntil?: number;
    /** The time until which kubelet cannot reach the API server. */
    disconnectedUntil?: number;
    /** When its DaemonSet pod was marked unready. That lasts while its kubelet cannot report. */
    markedAt?: number;
    /** When the host's certificates expire. Constant on a load balancer without certificates. */
    certificatesEnd: number;
    /** Whether the host has a Node object, an etcd member, and any cluster software installed. */
    hasNode: boolean;
    isMember: boolean;
    isInstalled: boolean;
    /**
     * The time from which its ingress controller responds: after its node and pods are ready, and later still after a
     * restart.
     */
    ingressReadyAt: number;
}

/** A pod's local volume, named `files`. */
export interface SimVolume {
    readonly kind: "emptyDir" | "hostPath";
    /** Where the pod mounts it, and for a `hostPath` also where it is on the host. */
    readonly path: string;
    /** How many files each pod of the replica has in it. */
    files: number;
}

/** One replica of a workload. Its pods follow each other, each with a new UID; simObjects.ts renders them. */
export interface SimPod {
    /** The name and UID of its first pod. */
    readonly uid: string;
    readonly owner: string;
    /** Default: a Deployment. */
    readonly kind?: "Deployment" | "StatefulSet";
    readonly labels?: Readonly<Record<string, string>>;
    /** Whether a drain evicts it first. If it is pinned or of a StatefulSet, that is because it has a claim. */
    readonly storage: boolean;
    /** Default: `default`. The pinned pods of a namespace hold replicas of the same data. */
    readonly namespace?: string;
    /** Copies in one failure domain may be down together. */
    readonly domain?: string;
    /** The only node that it can run on: by its volume if it has a claim, and otherwise by a node selector. */
    readonly pinnedTo?: string;
    /** It is pinned, but is no part of the storage system: no health check covers it, and it needs no rebuild. */
    readonly isApplication?: boolean;
    readonly volume?: SimVolume;
    node: string | undefined;
    /** How many of its pods have been deleted. */
    replaced?: number;
    /** The node of its previous pod. */
    evictedFrom?: string;
    readyAt: number;
    /** It is no replica, but the previous pod of one, which has been released from its ReplicaSet. */
    readonly isReleased?: true;
}

export interface SimBudget {
    readonly owner: string;
    readonly minAvailable: number;
}

/** An in-memory cluster. Simulated time advances only during a wait. */
export interface World {
    /** Created by their first use. */
    keys?: Keys;
    /** Evaluates a health gate of the inventory, and returns what blocks it. */
    blockers?: (gate: object, world: World) => readonly object[] | Promise<readonly object[]>;
    readonly inventory: ClusterInventory;
    readonly hosts: Map<string, SimHost>;
    readonly pods: Map<string, SimPod>;
    readonly budgets: readonly SimBudget[];
    /** The workloads that declare a spread over nodes, each with whether the scheduler follows it. */
    readonly spread?: ReadonlyMap<string, boolean>;
    /** Whether runs start replacements first. */
    readonly surge: boolean;
    /** Of each Deployment with several replicas; by default 25%. */
    readonly maxSurge?: number;
    /** Whether each node runs a DaemonSet's pod behind one Service. */
    readonly hasDaemonSet?: boolean;
    /** Makes those pods static pods. */
    readonly areStatic?: boolean;
    /** The workloads that have a single replica. */
    readonly singles: ReadonlySet<string>;
    /** The releases of pods, in order, each with the hosts that were cordoned at the time. */
    readonly surges: { readonly owner: string; readonly cordoned: readonly string[] }[];
    /** The administrative state of each ingress server, by `balancer/host`. */
    readonly ingress: Map<string, ServerAdminState>;
    /** Hosts whose API server gets no new connections. */
    readonly apiDrained: Set<string>;
    /** How long a pinned pod needs to catch up with the others after it is ready. Only a health check shows that. */
    rebuildMilliseconds?: number;
    rook?: SimRook;
    /** The time from the reboot command until the host is reachable. */
    bootMilliseconds?: number;
    /** Makes concurrent waits and requests overlap. Without it, their times add up. */
    pause?: (milliseconds: number) => Promise<void>;
    /** Set only for hand-written load balancer configurations. */
    readonly handWritten?: {
        readonly hasSocket: boolean;
        /** By host, when its keepalived was stopped, until something starts it. */
        readonly stoppedAt: Map<string, number>;
    };
    /** Whether requests fail without an API server or quorum, and unavoidable downtime is no violation. */
    readonly hasOutages?: boolean;
    /** Set only in upgrade simulations. */
    releases?: SimReleases;
    now: number;
    leader: string;
    addressOwner: string;
    /** The node on which kube-vip holds the address of a Service. */
    serviceAddressOwner?: string;
    /** Whether a VIP move has left forwarding rules. */
    isForwarding?: boolean;
    /** The host with the leading scheduler and controller manager. */
    controllers: string;
    lease: LeaseRecord | undefined;
    mirror: string | undefined;
    drains?: DrainRecord;
    faults?: FaultRecord;
    power?: PowerRecord;
    unattended?: UnattendedState;
    /** The fraction of requests that fail at random. */
    apiErrors: number;
    /** The fraction of evictions that are denied for a reason other than a PDB. */
    denials: number;
    /** The safety invariants that were violated. */
    readonly violations: string[];
}

export const POD_REQUESTS: Resources = { cpu: 100, memory: 2 ** 26 };
export const ALLOCATABLE: Resources = { cpu: 64_000, memory: 2 ** 38 };
const START = Date.parse("2026-11-21T12:00:00Z");

/** A healthy cluster without workloads. */
export function idleWorld(inventory: ClusterInventory): World {
    const members = inventoryMembers(inventory);
    const hosts = inventory.hosts.map((host): [string, SimHost] => [
        host.name,
        {
            host,
            trouble: "none",
            boots: 0,
            upAt: 0,
            readyAt: 0,
            cordonedBy: undefined,
            avoided: false,
            apiStoppedAt: undefined,
            certificatesEnd: START,
            hasNode: isNode(host),
            isMember: members.includes(host),
            isInstalled: true,
            ingressReadyAt: 0,
        },
    ]);
    const ingress = inventory.loadBalancers.flatMap(({ host: balancer }) =>
        inventory.hosts.filter((host) => host.ingress).map(({ name }) => [`${balancer}/${name}`, "ready"] as const),
    );
    return {
        inventory,
        hosts: new Map(hosts),
        pods: new Map(),
        budgets: [],
        surge: false,
        singles: new Set(),
        surges: [],
        ingress: new Map(ingress),
        apiDrained: new Set(),
        now: START,
        leader: members[0]!.name,
        addressOwner: inventory.loadBalancers[0]?.host ?? "",
        controllers: inventory.hosts.find(({ role }) => role === "control-plane")!.name,
        lease: undefined,
        mirror: undefined,
        apiErrors: 0,
        denials: 0,
        violations: [],
    };
}

/** A healthy cluster of random size, with random workloads and PDBs. */
export function randomWorld(random: Random): World {
    const world = idleWorld(randomInventory(random));
    const { hosts, loadBalancers } = world.inventory;
    const workers = hosts.filter(({ role }) => role === "worker").map(({ name }) => name);
    const budgets: SimBudget[] = [];
    const surge = random.chance(0.3);
    const singles = new Set<string>();
    for (let app = workers.length < 2 ? 0 : random.between(1, 6); app > 0; app--) {
        const owner = `app${app}`;
        const replicas = random.between(surge ? 1 : 2, 5);
        if (replicas === 1) singles.add(owner);
        for (let index = 0; index < replicas; index++) {
            const uid = `${owner}-${index}`;
            world.pods.set(uid, {
                uid,
                owner,
                storage: random.chance(0.2),
                node: random.pick(workers),
                readyAt: 0,
            });
        }
        if (random.chance(0.7)) budgets.push({ owner, minAvailable: random.between(1, Math.max(1, replicas - 1)) });
    }
    const leader = random.pick(inventoryMembers(world.inventory)).name;
    const addressOwner = random.pick(loadBalancers).host;
    addLocalWorkloads(world, random);
    return { ...world, budgets, surge, singles, leader, addressOwner, hasDaemonSet: hosts.length % 3 > 0 };
}

/** A simulated cluster behind a hand-written HAProxy and keepalived. */
export function handWrittenWorld(random: Random): World {
    const world = randomWorld(random);
    const loadBalancers = world.inventory.loadBalancers.map(({ host, frontends, backends }) => ({
        kind: "hand-written" as const,
        host,
        frontends,
        backends,
        keepalivedUnit: "keepalived",
    }));
    return {
        ...world,
        inventory: { ...world.inventory, installer: "kubeadm", loadBalancers },
        handWritten: { hasSocket: random.chance(0.5), stoppedAt: new Map() },
    };
}

function randomInventory(random: Random): ClusterInventory {
    const sample = sampleInventory();
    const [first] = sample.loadBalancers;
    const size = random.chance(0.002) ? random.between(100, 290) : random.between(0, 8);
    const host = (name: string, role: InventoryHost["role"], ingress: boolean) => ({
        ...sample.hosts[0]!,
        name,
        role,
        ingress,
    });
    const numberedNames = (prefix: string, count: number) =>
        Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
    const backends = (hosts: readonly InventoryHost[]) =>
        first!.backends.map((backend) => ({
            ...backend,
            servers: hosts
                .filter(({ role, ingress }) => (backend.purpose === "api" ? role === "control-plane" : ingress))
                .map(({ name, address }) => ({ name, address, port: 0 })),
        }));
    const members = random.chance(0.3) ? numberedNames("e", random.pick([3, 3, 5])) : [];
    const controlPlanes = members.length > 0 ? random.between(2, 4) : random.pick([3, 3, 5, 7]);
    const balancers = random.chance(0.3) ? [] : numberedNames("lb", random.between(2, 3));
    const workerIngress = size >= 2 && random.chance(0.5);
    return {
        ...sample,
        hosts: [
            ...balancers.map((name) => host(name, "load-balancer", false)),
            ...members.map((name) => host(name, "etcd", false)),
            ...numberedNames("cp", controlPlanes).map((name) => host(name, "control-plane", !workerIngress)),
            ...numberedNames("w", size).map((name, index) => host(name, "worker", workerIngress && index < 3)),
        ],
        get loadBalancers() {
            const role = balancers.length > 0 ? "load-balancer" : "control-plane";
            return this.hosts
                .filter((host) => host.role === role)
                .map(({ name }) => ({ ...first!, host: name, backends: backends(this.hosts) }));
        },
        get etcd() {
            const topology = members.length > 0 ? ("external" as const) : ("stacked" as const);
            const role = topology === "external" ? "etcd" : "control-plane";
            return { topology, members: this.hosts.filter((host) => host.role === role).map(memberOn) };
        },
    };
}
