import { EXCLUSION_LABEL } from "../../model/drainLabel";

/** The label that a run sets. Its value tells a run's from a user's. */
export const EXCLUSION = { label: EXCLUSION_LABEL, value: "quorate" } as const;

/**
 * medik8s' Node Health Check (0.8 and later) and Self Node Remediation ignore a cordon, and skip a node whose `label` is `true`. A run
 * that sets it also sets the label `marker`, which tells it from an operator's. A restore keeps labels, and so both.
 */
export const REMEDIATION_EXCLUSION = {
    label: "remediation.medik8s.io/exclude-from-remediation",
    marker: "quorate.dev/excluded-from-remediation",
} as const;

/** CPU in thousandths, memory in bytes. */
export interface Resources {
    readonly cpu: number;
    readonly memory: number;
    /** Extended resources, such as `nvidia.com/gpu`, and huge pages. */
    readonly extended?: Readonly<Record<string, number>>;
}

export interface NodeView extends NodeFacts {
    /** Its InternalIP, once the kubelet has reported one. */
    readonly address?: string;
    /** Its label `topology.kubernetes.io/zone`, unless that is empty. */
    readonly zone?: string;
    readonly podCidr: string | undefined;
    /** Ready, but flannel has not announced its podCIDR. */
    readonly lacksFlannel: boolean;
    /** Whether it has a run's exclusion label. */
    readonly excluded: boolean;
    /** Whether a run has excluded it from remediation. */
    readonly excludedFromRemediation: boolean;
    /** Run that has cordoned it, from our annotation; undefined when it was someone else (TRAPS 36). */
    readonly cordonedByRun: string | undefined;
    /** Taints that the cluster has put on it because it was not Ready; each is taken off up to 5 s after it is (TRAPS 64). */
    readonly notReadyTaints: readonly string[];
    /** Whether our PreferNoSchedule taint is on it. */
    readonly avoided: boolean;
    /** Whether the taint of control planes is on it, which few pods tolerate. */
    readonly reserved: boolean;
    /** Boot id that the kubelet has reported; empty before it has. */
    readonly bootId: string;
    readonly allocatable: Resources;
    /** Sum of the requests of all pods on it; without end where they were not asked for. */
    readonly requested: Resources;
    /** How many more pods it takes by their number; none where they were not asked for. */
    readonly podRoom: number;
}

/** What runs on a node though nobody moves it there: one pod of each DaemonSet, and static pods. Finished pods do not count. */
export interface OwnWork {
    readonly daemonSets: readonly OwnDaemonSet[];
    /** `namespace/name`. */
    readonly staticPods: readonly string[];
    /** Ids of all their containers: no boot has those of another. */
    readonly containers: readonly string[];
}

/** A DaemonSet as it was specified at one time. */
export interface OwnDaemonSet {
    /** `namespace/name`. */
    readonly name: string;
    readonly uid: string;
    readonly generation: number;
}

/** Another tool that drains and reboots nodes: kured's DaemonSet, or a Plan of system-upgrade-controller. */
export interface Rebooter {
    readonly kind: "kured" | "system-upgrade-controller";
    readonly namespace: string;
    readonly name: string;
}

/** A NodeHealthCheck of medik8s that is neither paused nor disabled. */
export interface NodeHealthCheck {
    readonly name: string;
    /** The nodes that it selects, each with the value of its exclusion label. */
    readonly nodes: readonly { readonly name: string; readonly exclusion: string | undefined }[];
    /** Unhealthy nodes whose remediation has started. */
    readonly remediating: readonly string[];
}

/** What fences or replaces a node that stays NotReady. */
export interface Remediators {
    /** `forbidden`: medik8s is installed, and the credentials may not list them. */
    readonly healthChecks: readonly NodeHealthCheck[] | "forbidden";
    /** Machines of Cluster API. They and their MachineHealthChecks are stored in the management cluster. */
    readonly machines: readonly { readonly node: string; readonly namespace: string; readonly name: string }[];
}

/** What the API tells of nodes. */
export interface NodeReadings {
    /** @param options whether the requests of all pods are asked for as well, which costs by far the most; they are when it is left out */
    list(options?: { readonly withRequests?: boolean }): Promise<readonly NodeView[]>;
    /** Names of the nodes that match a label selector, which the API server evaluates. @throws ApiError 400 for an invalid one */
    matching(selector: string): Promise<readonly string[]>;
    /** Undefined when there is no such node. Its pods are not asked for. */
    node(name: string): Promise<NodeView | undefined>;
    /**
     * Volumes of these claims that are still attached to the node, apart from those that a pod there uses.
     * @param claims `namespace/name`
     */
    volumesAttached(name: string, claims: readonly string[]): Promise<readonly string[]>;
    /** The other tools that may reboot a node now. */
    rebooters(): Promise<readonly Rebooter[]>;
    remediators(): Promise<Remediators>;
    /** What runs on the node by itself now. */
    ownWork(name: string): Promise<OwnWork>;
    /**
     * What of the node's own pods is not ready: DaemonSet pods, mirror pods, their endpoints. Empty: all is well.
     * @param before what ran before a reboot: nothing that is seen of it may be a memory of then
     * @param excused keys of the pods that need not be ready, as in a run's baseline
     */
    unreadyWork(name: string, before?: OwnWork, excused?: readonly string[]): Promise<readonly string[]>;
    /** What ran before a reboot and does not now. Its DaemonSet may be about to make it, or not want the node any more. */
    absentWork(name: string, before: OwnWork): Promise<readonly string[]>;
}

/** What a run does with them. */
export interface NodeChanges {
    /**
     * Remembers the run and the state before. A node that someone else has cordoned stays theirs. The same patch excludes the node
     * from remediation, unless it has that label already.
     * @param options whether the node is also excluded from the load balancers of Services
     */
    cordon(name: string, runId: string, options?: { readonly exclude: boolean }): Promise<void>;
    /** Reverts both exclusions, and the cordon if it is this run's. Another run's cordon keeps the node excluded from remediation. */
    uncordon(name: string, runId: string): Promise<void>;
    /** Sets or removes our PreferNoSchedule taint, so that evicted pods move once (TRAPS 34). */
    setAvoided(names: readonly string[], avoided: boolean): Promise<void>;
    /**
     * Deletes the node's DaemonSet pods that the host's shutdown has ended, and returns their names. Their DaemonSets do that, too,
     * but wait up to 15 min where they have done so before within half an hour (`failedPodsBackoff` in kubernetes'
     * daemon_controller.go).
     */
    removeEnded(name: string): Promise<readonly string[]>;
    /** Takes the node out of the cluster; one already gone is success. */
    remove(name: string): Promise<void>;
}

/** Nodes of the Kubernetes API. */
export interface NodeControl extends NodeReadings, NodeChanges {}

/** A Kubernetes Event on a Node. */
export interface NodeEvent {
    readonly node: string;
    readonly type: "Normal" | "Warning";
    readonly reason: string;
    readonly message: string;
}

/** Creates an Event. Never throws: a run does not depend on it. */
export type NodeEvents = (event: NodeEvent) => Promise<void>;

/** A node as the API has it. */
export interface NodeFacts {
    readonly name: string;
    readonly ready: boolean;
    /** Kubelet's or the node controller's words when the node is not ready. */
    readonly notReadyReason: string;
    readonly cordoned: boolean;
    /** For example `v1.36.3`. */
    readonly kubeletVersion: string;
    /** For example `containerd://2.4.2`. */
    readonly containerRuntimeVersion: string;
}
