import type { VipObstacle } from "../../ports/address";
import type { ClusterInventory } from "../../../model/inventory";
import type { Release } from "../../../model/release";
import type { CertificateFacts } from "../../ports/certificates";
import type { Readiness, ComponentCrash, SandboxFailure, ReplicaCount, BackupSchedule } from "../../ports/components";
import type { DrainRecord } from "../../ports/drains";
import type { EtcdMember, EtcdStatus, EtcdHealth, EtcdAlarm, MemberDisk } from "../../ports/etcd";
import type { PackageState, PacketFilterState, UnitStates, ControlPlaneServices } from "../../ports/hosts";
import type { LeaseFacts } from "../../ports/leaders";
import type { NodeFacts } from "../../ports/nodes";
import type { RestoreLock } from "../../ports/restore";
import type { LeaseRecord } from "../../ports/runStore";
import type { UnattendedState } from "../../ports/unattended";
import type { SnapshotCheck } from "../../ports/snapshots";
import { type QueryResult, valueOf } from "./queryResult";
import type { FileDifference } from "../../ports/fileDifference";
import type { HealthResult } from "../../ports/health";
import type { MovableIngress } from "../../ports/services";
import type { BalancerServer } from "../../ports/balancers";
import type { RotationProgress } from "../../ports/rotation";

/** By the host's name in the inventory. */
export type ByHost<T> = Readonly<Record<string, QueryResult<T>>>;

/**
 * The state of hosts, etcd members, API servers and load balancers at one moment. It is plain data, and the only input
 * of checks and reports.
 */
export interface ClusterFacts {
    readonly observedAt: Date;
    /** Only for a cluster file. */
    readonly fileDifferences?: readonly FileDifference[];
    /** The systemd units of every host. A failed query means that SSH is unreachable. */
    readonly units: ByHost<UnitStates>;
    /** The state of the etcd watchdog and the static pod manifests; empty for hosts other than control planes. */
    readonly controlPlaneServices: ByHost<ControlPlaneServices>;
    readonly packetFilters?: ByHost<PacketFilterState | undefined>;
    /** As `namespace/name`. Only with quorate's pod network. */
    readonly networkPolicies?: QueryResult<readonly string[]>;
    /** Of every host; see `HostServices`. */
    readonly hostnames: ByHost<readonly string[]>;
    /**
     * The certificates of every control plane and worker, and of the operator's kubeconfig under the name `KUBECONFIG`.
     */
    readonly certificates: ByHost<readonly CertificateFacts[]>;
    readonly etcd: EtcdFacts;
    /** The disk of each etcd member, by host. */
    readonly etcdDisks: ByHost<MemberDisk>;
    readonly apiServers: ApiServerFacts;
    /**
     * The servers of each load balancer. Those that an external load balancer's hook reports are under `OWN_BALANCER`.
     */
    readonly balancers: ByHost<readonly BalancerServer[]>;
    /** IPv4 addresses of each load-balancer host. */
    readonly balancerAddresses: ByHost<readonly string[]>;
    readonly vipObstacles?: QueryResult<readonly VipObstacle[]> | undefined;
    readonly kubernetes: QueryResult<KubernetesFacts>;
    readonly health: QueryResult<readonly HealthResult[]>;
    /**
     * The snapshot status of every control plane; undefined until its timer has run. Empty without a snapshot policy.
     */
    readonly snapshots: ByHost<SnapshotCheck | undefined>;
    /** The host lock of each control plane and etcd host. A string is the reason why a lock file cannot be parsed. */
    readonly hostLocks: ByHost<RestoreLock | string | undefined>;
    /** How far each control plane is in a key rotation. */
    readonly rotation?: ByHost<RotationProgress | undefined>;
    /** The cluster lock's Lease. */
    readonly lease: QueryResult<LeaseRecord | undefined>;
    readonly unattended: QueryResult<UnattendedState>;
    /** Whether a member's data is available; false for an unreachable host. */
    readonly etcdData: ByHost<boolean>;
    /** Addresses of each node's bridge cni0. Empty if quorate does not manage the pod network. */
    readonly podBridges: ByHost<readonly string[]>;
    /** By control plane, why the cluster's DNS resolves no name; undefined if it does. Only with quorate's pod network. */
    readonly dnsFailures: ByHost<string | undefined>;
    /** The active release of each node and etcd host; undefined if none is recorded. */
    readonly activeReleases: ByHost<Release | undefined>;
    /** By host, the kubelet fields that wait for a drain. */
    readonly stagedKubeletFields: ByHost<readonly string[]>;
    readonly packages: ByHost<PackageState>;
    readonly drains?: QueryResult<DrainRecord>;
    /** Queried only if a server of a load balancer is down. */
    readonly movableIngress?: QueryResult<readonly MovableIngress[]>;
    readonly componentCrashes: QueryResult<readonly ComponentCrash[]>;
    readonly sandboxFailures: QueryResult<readonly SandboxFailure[]>;
}

export interface EtcdFacts {
    /** Each member's local view of the member list. */
    readonly members: ByHost<readonly EtcdMember[]>;
    readonly status: ByHost<EtcdStatus>;
    readonly health: ByHost<EtcdHealth>;
    readonly alarms: ByHost<readonly EtcdAlarm[]>;
}

export interface ApiServerFacts {
    /** Directly from each control plane. */
    readonly direct: ByHost<Readiness>;
    /** Through the API frontend on each load-balancer host's own address. */
    readonly throughBalancer: ByHost<Readiness>;
    /** Through the endpoint's address. */
    readonly endpoint: QueryResult<Readiness>;
    /** Through the endpoint's DNS name; missing if it has none. */
    readonly byName?: QueryResult<Readiness>;
    /** The version that each API server reports. */
    readonly versions: ByHost<string>;
}

/** What the checks compare: the declared state and the observed state. */
export interface Observation {
    readonly inventory: ClusterInventory;
    readonly facts: ClusterFacts;
}

/** The member list of the first healthy member, or else of any: one that is cut off may have an outdated list. */
export function knownMembers({ etcd }: Pick<ClusterFacts, "etcd">): readonly EtcdMember[] | undefined {
    const hosts = Object.keys(etcd.members);
    const healthy = hosts.filter((host) => valueOf(etcd.health[host])?.healthy);
    return [...healthy, ...hosts].map((host) => valueOf(etcd.members[host])).find(Boolean);
}

/** Alarms are replicated, so the first member that responds has them all. */
export function knownAlarms({ etcd }: Pick<ClusterFacts, "etcd">): readonly EtcdAlarm[] {
    return Object.values(etcd.alarms).find((answer) => answer.answered)?.value ?? [];
}

/**
 * How far the host's member is behind the newest one: in revisions, or in Raft log entries, which also cover membership
 * changes and leases. Members are queried at slightly different moments, so a busy cluster shows a small apparent lag.
 */
export function etcdLag({ status }: EtcdFacts, host: string, counter: "revision" | "raftIndex"): number | undefined {
    const own = valueOf(status[host]);
    if (own === undefined) return undefined;
    const all = Object.values(status).flatMap((answer) => (answer.answered ? [answer.value[counter]] : []));
    return Math.max(...all) - own[counter];
}

/** Load-balancer hosts that have the address on an interface. */
export function ownersOf(facts: ClusterFacts, address: string): string[] {
    return Object.entries(facts.balancerAddresses).flatMap(([host, answer]) =>
        answer.answered && answer.value.includes(address) ? [host] : [],
    );
}

/** The locked hosts, each with its lock. */
export function hostLocksOf({ hostLocks }: ClusterFacts): { readonly host: string; readonly claim: RestoreLock }[] {
    return Object.entries(hostLocks).flatMap(([host, answer]) =>
        answer.answered && typeof answer.value === "object" ? { host, claim: answer.value } : [],
    );
}

/** Hosts of the declared etcd members. */
export interface MemberHosts {
    readonly hosts: readonly string[];
    readonly unreachable: readonly string[];
    /** The size of a quorum. */
    readonly needed: number;
    /** Whether enough hosts for a quorum are reachable. */
    readonly mostReachable: boolean;
}

/** The hosts of the declared members, and whether enough of them are reachable for a quorum. */
export function memberHosts({ inventory, facts }: Observation): MemberHosts {
    const hosts = inventory.etcd.members.map(({ host }) => host);
    const unreachable = hosts.filter((host) => !facts.units[host]?.answered);
    const needed = Math.floor(hosts.length / 2) + 1;
    return { hosts, unreachable, needed, mostReachable: hosts.length - unreachable.length >= needed };
}

/** Whether an API server is ready, directly or at the endpoint. */
export function isApiUp({ apiServers: { direct, endpoint } }: ClusterFacts): boolean {
    return [endpoint, ...Object.values(direct)].some((answer) => whyUnready(answer) === undefined);
}

/** Why a route to the API is not ready; undefined if it is ready, or was not queried. */
export function whyUnready(answer: QueryResult<Readiness> | undefined): string | undefined {
    if (answer === undefined) return undefined;
    if (!answer.answered) return answer.why;
    const { status, answer: text, certificateProblem } = answer.value;
    if (status !== 200) return `/readyz says ${status} ${text}`;
    return certificateProblem && `wrong certificate: ${certificateProblem}`;
}

/** The cluster state that is read from the Kubernetes API. */
export interface KubernetesFacts {
    readonly nodes: readonly NodeFacts[];
    /** By node. */
    readonly podCidrs: Readonly<Record<string, string | undefined>>;
    /** Ready nodes that flannel has not annotated. */
    readonly withoutFlannel: readonly string[];
    /** Schedulable nodes that still have a run's exclusion label. */
    readonly excluded: readonly string[];
    /** Schedulable nodes that a run still excludes from remediation. */
    readonly excludedFromRemediation: readonly string[];
    /** Nodes with the taint of a run. */
    readonly tainted: readonly string[];
    /** Released pods, and Deployments with the hold of version 0.5.0. */
    readonly held: readonly string[];
    readonly leases: readonly LeaseFacts[];
    readonly daemonSets: readonly ReplicaCount[];
    /** The Deployments in kube-system, such as CoreDNS. */
    readonly deployments: readonly ReplicaCount[];
    /** Empty unless Velero is installed. */
    readonly backupSchedules: readonly BackupSchedule[];
}

/** Whether etcd has quorum. Any sign counts: members cannot be queried without SSH, and slow disks fail reads under a leader. */
export function hasQuorum(facts: ClusterFacts): boolean {
    const statuses = Object.values(facts.etcd.status).flatMap((answer) => valueOf(answer) ?? []);
    return (
        isApiUp(facts) ||
        Object.values(facts.etcd.health).some((answer) => valueOf(answer)?.healthy === true) ||
        statuses.some(({ learner, leaderId }) => !learner && leaderId !== undefined)
    );
}
