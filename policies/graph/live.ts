/** An observation, with what to do about it. */
export interface Cause {
    readonly detail: string;
    readonly fix: string;
}

/** What a cluster knows about one pod, and its manifest does not. */
export interface LivePod {
    readonly name: string;
    readonly node: string;
    readonly isReady: boolean;
}

/** The pods of one controller, or one pod without a controller. */
export interface LiveWorkload {
    readonly namespace: string;
    /** `Kind/name`. A custom kind is followed by its API group. */
    readonly owner: string;
    readonly pods: readonly LivePod[];
}

/** What only a running cluster can tell. */
export interface LiveFacts {
    readonly workloads: readonly LiveWorkload[];
}
