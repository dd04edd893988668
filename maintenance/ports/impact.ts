import type { LocalVolume } from "../../policies/graph/live";
import type { VolumePlace } from "../../steps/reboot/rebootScripts";

// What a drain would cost: the facts about each pod that the checks read, and the `Impact` that is reported from them.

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
    /** Whether the volume's files were looked for on the host. If so, a missing `usage` means that the check failed. */
    readonly isSeen?: boolean;
    /** Undefined if the host was not asked, or could not measure the volume. */
    readonly usage?: VolumeUsage | undefined;
}

/** What a pod's object says about the state that its eviction destroys. */
export interface LocalState {
    /** Those in the pod's spec, if any. `withLocalData` completes them with what the API and the host show. */
    readonly localVolumes?: readonly PodVolume[];
    /** Its `restartPolicy` is not `Always`, and no Job would retry it, so an eviction ends its work for good. */
    readonly runsOnce?: true;
    /** An annotation that asks not to evict it, with its value. */
    readonly doNotEvict?: string;
    /** Its state needs no protection: it has the `safe-to-evict` annotation, or KubeVirt or Longhorn moves it. */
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
    /** Its replacement and that of a pod on another node may not both fit into their namespace's ResourceQuota. */
    readonly sharesQuota?: true;
    /** The pods on its node whose liveness probe rules out the SIGTERM delay, as `namespace/name`. */
    readonly pauseBlockers?: readonly string[] | undefined;
}

/** A replacement pod that failed its dry run, or lacks a Secret or a ConfigMap. */
export interface ReplacementResult {
    /** `namespace/Kind/name`. */
    readonly workload: string;
    readonly kind: "rejected" | "unchecked";
    /** Set if a retry may check it. `limit`: the dry runs hit their limit before its turn. `failure`: the API failed. */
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
