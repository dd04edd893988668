import type { DrainedHost, InventoryHost } from "../../model/inventory";
import type { DiagnosedFinding } from "../checks/rootCauses";
import type { ReplicaCount } from "../ports/components";
import type { HealthSummary } from "../ports/health";
import type { NodeFacts } from "../ports/nodes";
import type { ObservedVersion } from "../checks/facts/observedVersions";
import type { ListedCertificate } from "./certificateList";
import type { UnattendedReport } from "./unattendedReport";
import type { BalancerServer } from "../ports/balancers";

/** The schema version of `quorate status --json`. Raise it when a field changes its meaning or is removed. */
export const STATUS_SCHEMA_VERSION = 1;

/**
 * What `quorate status --json` prints and the tables show. Scripts read `healthy` and `findings`; the rest is the
 * evidence. Anything that could not be observed is null, or missing from its list.
 */
export interface StatusReport {
    readonly schemaVersion: typeof STATUS_SCHEMA_VERSION;
    /** The cluster's name. */
    readonly cluster: string;
    /** The quorate version that last applied the stack; null for another installer's cluster, which has none. */
    readonly appliedBy: string | null;
    /** ISO 8601, UTC. */
    readonly observedAt: string;
    /** True when no finding is a problem: the exit status is 0 then, and 4 otherwise. */
    readonly healthy: boolean;
    /** Problems first, then warnings; in both, root causes first and consequences last. */
    readonly findings: readonly ReportedFinding[];
    readonly hosts: readonly HostRow[];
    /** Declared members first. */
    readonly etcd: readonly EtcdRow[];
    readonly apiServers: readonly ApiServerRow[];
    readonly balancerServers: readonly BalancerServerRow[];
    /** The endpoint's address, and the load balancers that hold it. Exactly one should. */
    readonly virtualAddress: {
        readonly address: string;
        readonly owners: readonly string[];
        /** No owner was found, but a host that did not respond, or an external load balancer, may have the address. */
        readonly ownerUnknown: boolean;
    };
    readonly leases: readonly LeaseRow[];
    readonly nodes: readonly NodeRow[];
    readonly versions: readonly ObservedVersion[];
    /** By host, sorted by expiry. */
    readonly certificates: readonly ListedCertificate[];
    readonly daemonSets: readonly ReplicaCount[];
    /** The Deployments in kube-system. */
    readonly deployments: readonly ReplicaCount[];
    readonly healthChecks: readonly HealthSummary[];
    /**
     * The newest snapshot in each store, or on each control plane that keeps local ones. Empty if none are scheduled.
     */
    readonly snapshots: readonly SnapshotRow[];
    /** Hosts that `quorate drain` has taken out of service. They are not in `hosts`. */
    readonly drained: readonly Omit<DrainedHost, "duties">[];
    /** Velero's schedules; empty without Velero. */
    readonly backups: readonly BackupRow[];
    readonly unattended: UnattendedReport | null;
}

/** A finding. `message` combines its subject, found, expected and next. */
export interface ReportedFinding extends DiagnosedFinding {
    readonly message: string;
}

export interface HostRow {
    readonly name: string;
    readonly role: InventoryHost["role"];
    readonly address: string;
    /** Whether SSH works. */
    readonly reachable: boolean;
    /** Why SSH fails. */
    readonly error: string | null;
    /** The systemd state of each unit that the role needs. It should be `active`. */
    readonly units: Readonly<Record<string, string>>;
}

export interface EtcdRow {
    /** Null for a member that is not declared. */
    readonly host: string | null;
    /** Empty for a member that never started. */
    readonly name: string;
    /** Hexadecimal, as etcdctl takes it. */
    readonly id: string | null;
    readonly role: "leader" | "follower" | "learner" | "unstarted" | "unknown";
    /** Whether it serves a linearizable read. */
    readonly healthy: boolean;
    /** Why it is unhealthy. */
    readonly reason: string;
    readonly revision: number | null;
    /** Revisions behind the newest one seen. */
    readonly revisionLag: number | null;
    /** Raft log entries behind the newest one seen. */
    readonly raftLag: number | null;
    readonly databaseBytes: number | null;
    readonly databaseBytesInUse: number | null;
    readonly version: string | null;
    readonly alarms: readonly string[];
}

export interface ApiServerRow {
    /** Directly to a control plane, through one load balancer's own address, or through the cluster's endpoint. */
    readonly via: "direct" | "balancer" | "endpoint";
    /** The control plane, the balancer, or `endpoint`. */
    readonly name: string;
    /** IPv4 address, or the endpoint's name. */
    readonly address: string;
    readonly port: number;
    /** 200 from /readyz with the cluster's certificate. */
    readonly ready: boolean;
    readonly status: number | null;
    readonly milliseconds: number | null;
    /** Empty when ready. */
    readonly error: string;
}

/** A server of a backend as one balancer runs it. */
export interface BalancerServerRow extends BalancerServer {
    readonly balancer: string;
}

export interface LeaseRow {
    readonly name: string;
    /** The control plane that leads; empty when none does. */
    readonly holder: string;
    readonly ageSeconds: number | null;
    readonly durationSeconds: number;
}

export interface NodeRow extends NodeFacts {
    /** Whether the cluster has it. */
    readonly present: boolean;
    /** Whether the inventory has it. */
    readonly declared: boolean;
}

export interface SnapshotRow {
    /** Name of the store, or of the control plane. */
    readonly place: string;
    /** ISO 8601, UTC; null when there is none. */
    readonly takenAt: string | null;
}

/** A Velero schedule with its last finished backup. */
export interface BackupRow {
    readonly namespace: string;
    readonly schedule: string;
    /** Null before the first one. */
    readonly backup: string | null;
    /** Velero's phase. It should be `Completed`. */
    readonly phase: string | null;
    /** When the backup started: ISO 8601, UTC. */
    readonly takenAt: string | null;
}
