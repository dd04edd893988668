/** What the eviction of a pod puts at risk. */
export interface PodRisks {
    /** The ready pods of its workload, on all nodes. */
    readonly readyReplicas: number;
    /** Volumes whose data its replacement does not get, such as `emptyDir data`. */
    readonly localVolumes: readonly { readonly text: string; readonly staysOnNode: boolean }[];
    /** Containers that serve clients without a readiness probe. */
    readonly unprobed: readonly string[];
    /** It exits when its work is done, like a Job's pod. */
    readonly runsToCompletion: boolean;
    /** The pods on its node whose liveness probe rules out the SIGTERM delay, as `namespace/name`. */
    readonly pauseBlockers?: readonly string[] | undefined;
    /** An annotation that asks not to evict it, with its value. */
    readonly doNotEvict?: string | undefined;
}

/** A dry run of a replacement pod that did not succeed. */
export interface ReplacementResult {
    /** `namespace/Kind/name`. */
    readonly workload: string;
    readonly kind: "rejected" | "unchecked";
    readonly reason: string;
}

/** One effect of a drain on one workload, as `-o json` prints it. */
export interface Impact {
    readonly check: string;
    readonly effect: "not-replaced" | "down" | "degraded" | "loses-data" | "loses-work" | "fails-requests" | "unknown";
    readonly namespace: string;
    /** `Kind/name`; `Pod/name` for a pod without a controller. */
    readonly workload: string;
    readonly pods: readonly { readonly name: string; readonly node: string }[];
    readonly detail: string;
    readonly fix: string;
}
