import { EXCLUSION_LABEL } from "../../model/drainLabel";

/** The annotation with the ID of the run that cordoned a node (TRAPS 36). */
export const CORDONED_BY = "quorate.dev/cordoned-by-run";

/**
 * The label that excludes a node from Service load balancers. The value distinguishes quorate's label from a user's.
 */
export const EXCLUSION = { label: EXCLUSION_LABEL, value: "quorate" } as const;

/**
 * medik8s' Node Health Check (0.8 and later) and Self Node Remediation ignore a cordon, and skip a node whose `label`
 * is `true`. A run that sets it also sets the label `marker`, which distinguishes it from an operator's. A restore
 * keeps node labels, so it keeps both.
 */
export const REMEDIATION_EXCLUSION = {
    label: "remediation.medik8s.io/exclude-from-remediation",
    marker: "quorate.dev/excluded-from-remediation",
} as const;

/** Makes Kubernetes delete a node's pods and detach their volumes. On a host that still runs, it corrupts data. */
export const OUT_OF_SERVICE_TAINT = {
    key: "node.kubernetes.io/out-of-service",
    value: "nodeshutdown",
    effect: "NoExecute",
} as const;

/** The unfinished pods of a node whose host has died. Names are `namespace/name`. */
export interface StrandedPods {
    /** The pods that the out-of-service taint deletes at once, except DaemonSet pods. */
    readonly leaving: readonly string[];
    /** The pods that tolerate the taint, each with any time limit, except DaemonSet and static pods. No fence waits for them. */
    readonly tolerating: readonly string[];
    /** The PVCs of the pods that are `leaving`. */
    readonly claims: readonly string[];
    /** The DaemonSet and static pods that were not ready before, by their keys in a run's baseline. */
    readonly unready: readonly string[];
}

/** CPU in millicores, memory in bytes. */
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
    /** Missing while it is Ready. */
    readonly notReadySince?: Date;
    /** Whether it has the out-of-service taint. */
    readonly outOfService?: true;
    readonly podCidr: string | undefined;
    /** Ready, but flannel has not announced its podCIDR. */
    readonly lacksFlannel: boolean;
    /** Whether it has a run's exclusion label. */
    readonly excluded: boolean;
    /** Whether a run has excluded it from remediation. */
    readonly excludedFromRemediation: boolean;
    /** The run that cordoned it, from quorate's annotation; undefined for any other cordon (TRAPS 36). */
    readonly cordonedByRun: string | undefined;
    /**
     * The taints that Kubernetes added while it was not Ready. Each is removed up to 5 s after it becomes Ready (TRAPS
     * 64).
     */
    readonly notReadyTaints: readonly string[];
    /** Whether it has quorate's PreferNoSchedule taint. */
    readonly avoided: boolean;
    /** Whether it has the control-plane taint, which few pods tolerate. */
    readonly reserved: boolean;
    /** The boot ID that kubelet has reported; empty until then. */
    readonly bootId: string;
    readonly allocatable: Resources;
    /** The sum of its pods' requests; infinite if the pods were not read. */
    readonly requested: Resources;
    /** How many more pods it can take before its pod limit; 0 if the pods were not read. */
    readonly freePodSlots: number;
}

/**
 * The pods that belong to a node and that a drain does not move: DaemonSet pods and static pods. Finished pods do not
 * count.
 */
export interface NodeLocalPods {
    readonly daemonSets: readonly OwnDaemonSet[];
    /** `namespace/name`. */
    readonly staticPods: readonly string[];
    /** The IDs of all their containers. They change with every boot. */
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

/** Reads nodes from the API. */
export interface NodeReadings {
    /**
     * @param options `withRequests` (the default) also sums the requests of all pods, which is by far the most
     * expensive part
     */
    list(options?: { readonly withRequests?: boolean }): Promise<readonly NodeView[]>;
    /** Names of the nodes that match a label selector, which the API server evaluates. @throws ApiError 400 for an invalid one */
    matching(selector: string): Promise<readonly string[]>;
    /** Undefined if there is no such node. Does not read its pods. */
    node(name: string): Promise<NodeView | undefined>;
    /**
     * Volumes of these claims that are still attached to the node, apart from those that a pod there uses.
     * @param claims `namespace/name`
     */
    volumesAttached(name: string, claims: readonly string[]): Promise<readonly string[]>;
    /** The other tools that may reboot a node now. */
    rebooters(): Promise<readonly Rebooter[]>;
    remediators(): Promise<Remediators>;
    strandedPods(name: string): Promise<StrandedPods>;
    /** The node's current DaemonSet pods and static pods. */
    nodeLocalPods(name: string): Promise<NodeLocalPods>;
    /**
     * Lists the node's DaemonSet pods, mirror pods and their endpoints that are not ready; empty if all are.
     * @param before what ran before a reboot, so that a stale status from that time does not count as ready
     * @param excused keys of the pods that need not be ready, as in a run's baseline
     */
    unreadyLocalPods(name: string, before?: NodeLocalPods, excused?: readonly string[]): Promise<readonly string[]>;
    /**
     * Lists the pods that ran before a reboot and are missing now. A DaemonSet may be about to recreate its pod, or may
     * no longer select the node.
     */
    missingLocalPods(name: string, before: NodeLocalPods): Promise<readonly string[]>;
}

/** Nodes of the Kubernetes API. */
export interface NodeControl extends NodeReadings {
    /**
     * Cordons a node, and records the run and the previous state on it. An existing cordon keeps its owner. The same
     * patch excludes the node from remediation, unless it has that label already.
     * @param options whether the node is also excluded from the load balancers of Services
     */
    cordon(name: string, runId: string, options?: { readonly exclude: boolean }): Promise<void>;
    /** Reverts both exclusions, and the cordon if it is this run's. Another run's cordon keeps the node excluded from remediation. */
    uncordon(name: string, runId: string): Promise<void>;
    /**
     * Sets or removes quorate's PreferNoSchedule taint, so that evicted pods avoid nodes that are drained later (TRAPS
     * 34).
     */
    setAvoided(names: readonly string[], avoided: boolean): Promise<void>;
    /**
     * Deletes the node's DaemonSet pods that the host's shutdown has terminated, and returns their names. The DaemonSet
     * controller does that too, but backs off for up to 15 minutes if it has done so within the last half hour
     * (`failedPodsBackoff` in Kubernetes' daemon_controller.go).
     */
    removeEnded(name: string): Promise<readonly string[]>;
    /** Sets or removes the out-of-service taint. Set it only if the host is known to be off. */
    setOutOfService(name: string, isOut: boolean): Promise<void>;
    /** Deletes the Node. Succeeds if it is already gone. */
    remove(name: string): Promise<void>;
}

/** A Kubernetes Event on a Node. */
export interface NodeEvent {
    readonly node: string;
    readonly type: "Normal" | "Warning";
    readonly reason: string;
    readonly message: string;
}

/** Creates an Event. Never throws: a run does not depend on it. */
export type NodeEvents = (event: NodeEvent) => Promise<void>;

/** The basic status of a Node. */
export interface NodeFacts {
    readonly name: string;
    readonly ready: boolean;
    /** The reason from kubelet or the node controller, if the node is not ready. */
    readonly notReadyReason: string;
    readonly cordoned: boolean;
    /** For example `v1.36.3`. */
    readonly kubeletVersion: string;
    /** For example `containerd://2.4.2`. */
    readonly containerRuntimeVersion: string;
}
