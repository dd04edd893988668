import type { CoreV1Event, V1Pod } from "@kubernetes/client-node";
import type { PodIdentity, Workload } from "./pods";

/** A pod for which the scheduler has found no node, while it had to skip a cordoned one. */
export interface UnschedulablePod extends PodIdentity, Pick<Workload, "owner"> {
    /** The scheduler's message. */
    readonly verdict: string;
}

/** What may explain why a workload lacks pods. */
export interface WorkloadEvidence {
    readonly pods: readonly V1Pod[];
    /** The warnings of its namespace, the newest first. */
    readonly events: readonly CoreV1Event[];
    /** The last FailedCreate event of each of its controllers that lacks pods. */
    readonly refusals: readonly { readonly kind: string; readonly name: string; readonly message: string }[];
}

/** A pod that the scheduler has deleted to make room for one with a higher priority. Pods are `namespace/name`. */
export interface Preemption {
    readonly id: string;
    readonly pod: string;
    /** Missing if nothing replaces the pod. */
    readonly workload?: Workload;
    readonly by: Workload & { readonly pod: string };
}

/** What became of the pods that replace evicted ones. */
export interface ReplacementPodReadings {
    /** UIDs of all pods that have no node. */
    unscheduled(): Promise<readonly string[]>;
    /** Leaves out pods that may soon fit: those that preempt others, and those with a terminating sibling. */
    unschedulable(): Promise<readonly UnschedulablePod[]>;
    /** Those of about the last hour; none without the permission to list events. */
    preemptions(): Promise<readonly Preemption[]>;
    evidence(workload: Workload): Promise<WorkloadEvidence>;
}
