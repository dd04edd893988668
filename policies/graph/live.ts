/** Files of a pod that its replacement on another node does not get. */
export interface LocalVolume {
    /** `container:NAME` for a container's own file system. */
    readonly name: string;
    readonly kind: "emptyDir" | "ephemeral" | "hostPath" | "container";
    /** For example `emptyDir data at /data`. */
    readonly text: string;
    /** Why it holds no data; undefined if only its files can tell. */
    readonly scratch?: string | undefined;
    /** It is a temporary volume of a StatefulSet without a claim, so it holds data only if it is large. */
    readonly isTemporary?: boolean;
    /** An annotation of the pod accepts its loss. A chart may set one by default, so the volume may still hold data. */
    readonly isGivenUp?: boolean;
    /** The running containers that may write to it. */
    readonly writers: readonly string[];
    readonly hostPath?: string | undefined;
}

/** An observation, with what to do about it. */
export interface Cause {
    readonly detail: string;
    readonly fix: string;
    /** The eviction succeeds, but the replacement is not created or stays Pending. */
    readonly isAfterEviction?: boolean;
    /** The drain is blocked only if a controller does not do its part. */
    readonly mayBlock?: boolean;
}

/** What a cluster knows about one pod that a drain evicts. */
export interface LivePod {
    readonly name: string;
    readonly node: string;
    /** It is ready, and a controller replaces it with a pod that keeps running. */
    readonly serves: boolean;
    /** Its workload has no ready pod while this one is away. */
    readonly isLast: boolean;
    /** Why it can run only on its node; undefined if it can move. */
    readonly bound?: string | undefined;
    /** Only if its owner wants one pod: why its replacement cannot start first, as a clause; empty if it can. */
    readonly surgeObstacle?: string | undefined;
    readonly hasClaims: boolean;
    /** Its local volumes. `isSeen`: the host was asked for the files. */
    readonly volumes: readonly (LocalVolume & { readonly isSeen?: boolean | undefined })[];
    /** What else its eviction destroys, each as a clause. */
    readonly lostWork: readonly string[];
    /** It has started, and exits when its work is done. */
    readonly isWorking: boolean;
    /** Its containers that the rule `readiness-probe` finds, for a source that has no pod templates. */
    readonly unprobed: readonly string[];
    /** The pods on its node whose liveness probe rules out quorate's SIGTERM delay. */
    readonly pauseBlockers?: readonly string[] | undefined;
    /** Why a PDB refuses its eviction now. */
    readonly refusal?: Cause | undefined;
    /** What else keeps it from moving. */
    readonly obstacles?: readonly Cause[] | undefined;
}

/** A DaemonSet or static pod that is a ready endpoint of a Service. */
export interface NodePod extends Pick<LivePod, "name" | "node"> {
    /** Whether the Service would use a pod on another node if this one were not ready. */
    readonly failsOver: boolean;
}

/** What a cluster knows about one workload or node. */
export interface LiveState {
    readonly pods: readonly LivePod[];
    /** Its ready pods on all nodes. */
    readonly readyReplicas?: number | undefined;
    /** A new pod could not start, or that could not be checked. */
    readonly replacement?: { readonly kind: "rejected" | "unchecked"; readonly reason: string } | undefined;
    readonly nodePods?: readonly NodePod[] | undefined;
    /** For a node: why its pods do not fit on the others. */
    readonly shortages?: readonly Cause[] | undefined;
}

/** The pods of one controller, one pod without a controller, or a node. */
export interface LiveWorkload extends LiveState {
    /** Empty for a node. */
    readonly namespace: string;
    /** `Kind/name`. A custom kind is followed by its API group. */
    readonly owner: string;
}

/** What only a running cluster can tell. */
export interface LiveFacts {
    readonly workloads: readonly LiveWorkload[];
    /** quorate does not drain the nodes of this cluster, as with k3s or EKS. */
    readonly isUnmaintained?: boolean | undefined;
}
