import type { LocalVolume } from "../../policies/graph/live";
import type { VolumePlace } from "../../steps/reboot/rebootScripts";

/** What a pod's running containers have written to a volume. */
export interface VolumeUsage {
    /** Without a container's temporary files. */
    readonly files: number;
    readonly bytes: number;
    /** Since the last change. */
    readonly ageSeconds: number;
    /** It has more files than were counted. */
    readonly isPartial?: boolean;
}

/** A local volume of a running pod. A claim on a `hostPath` has the name `pvc:namespace/name`. */
export interface PodVolume extends LocalVolume {
    /** Undefined if that is not known. */
    readonly place?: VolumePlace | undefined;
    /** Its host was asked for its files. */
    readonly isSeen?: boolean;
    /** Undefined if its host did not show it. */
    readonly usage?: VolumeUsage | undefined;
}

/** What a pod's object says about the state that its eviction destroys. */
export interface LocalState {
    /** Missing if there is none. Only `withLocalData` has looked beyond the pod's object. */
    readonly localVolumes?: readonly PodVolume[];
    /** Nothing starts it again, so its work ends with it. The controller of a Job does, as often as the Job allows. */
    readonly runsOnce?: true;
    /** An annotation that asks not to evict it, with its value. */
    readonly doNotEvict?: string;
    /** An annotation gives up its state, or it is one of quorate's probes. */
    readonly isSafeToEvict?: true;
}

/** What the eviction of a pod puts at risk. */
export interface PodRisks {
    /** The ready pods of its workload, on all nodes. */
    readonly readyReplicas: number;
    /** The nodes that its selector, its affinity and its tolerations allow. */
    readonly eligibleNodes?: ReadonlySet<string>;
    /** Containers that serve clients without a readiness probe. */
    readonly unprobed: readonly string[];
    /** It exits when its work is done, like a Job's pod. */
    readonly runsToCompletion: boolean;
    /** A ResourceQuota of its namespace may have no room for its surge together with that of a pod on another node. */
    readonly sharesQuota?: true;
    /** The pods on its node whose liveness probe rules out the SIGTERM delay, as `namespace/name`. */
    readonly pauseBlockers?: readonly string[] | undefined;
}

/** A replacement pod that failed its dry run, or lacks a Secret or a ConfigMap. */
export interface ReplacementResult {
    /** `namespace/Kind/name`. */
    readonly workload: string;
    readonly kind: "rejected" | "unchecked";
    /** Why it is unchecked, if another attempt may succeed: it was not tried, or the API has failed. */
    readonly cause?: "limit" | "failure";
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
