import type { EvictablePod, EvictedPod } from "./pods";

/** The pod of a workload with one replica. */
export interface MovingPod extends EvictedPod {
    readonly uid: string;
    readonly node: string;
    /** The previous restart of its Deployment, which a revert restores. */
    readonly restartedAt?: string | undefined;
}

/** A workload's only pod. Evicting it causes downtime, unless its replacement starts first. */
export interface SinglePod extends MovingPod {
    /** Why its owner cannot start the replacement first, as a clause; empty if it can. */
    readonly obstacle: string;
}

/** A pod whose Deployment is being restarted. Journals store it. */
export interface SurgedPod extends MovingPod {
    /** The ISO time that identifies the restart, so that a resumed run does not request a second one. */
    readonly at: string;
}

/** Which single-replica Deployments start their new pod before the old one terminates. */
export interface SurgeSettings {
    readonly surge: boolean;
    /** Whether that includes those whose two pods would write to the same volume. */
    readonly surgeShared?: boolean | undefined;
}

/** A pod that no rollout is going to replace. */
export interface AbandonedPod {
    readonly uid: string;
    /** What became of the rollout, as the predicate of a sentence. */
    readonly reason: string;
}

/** Reads which single-replica workloads can move without downtime. */
export interface RolloutReadings {
    /**
     * The given pods that are their owner's only replica, except those that are terminating.
     * @param settings those of a run; if it surges, each restart is tried in a server-side dry run
     */
    singles(pods: readonly EvictablePod[], settings?: SurgeSettings): Promise<readonly SinglePod[]>;
    /**
     * Describes the unfinished rollouts of these pods' Deployments; empty if all are complete. A deleted Deployment
     * counts as complete.
     */
    unfinished(pods: readonly EvictedPod[]): Promise<readonly string[]>;
    /** UIDs of the given pods whose replacement is not ready, and that will be kept for some seconds once it is. */
    starting(pods: readonly MovingPod[]): Promise<readonly string[]>;
    /** The Deployments on which a run has left or still has a hold, as `namespace/name`. */
    held(): Promise<readonly string[]>;
    /** The given pods that are not terminating, although their rollout is complete, paused, or over a quota. */
    abandoned(pods: readonly MovingPod[]): Promise<readonly AbandonedPod[]>;
}

/** Moves single-replica Deployments. */
export interface RolloutChanges {
    /**
     * Restarts the pod's Deployment, like `kubectl rollout restart`, and holds the old pod until `release`, or for two
     * minutes after the new one is ready. A Deployment with its own `minReadySeconds` gets no hold. Does nothing if a
     * rollout is in progress, which replaces the pod anyway, or if this restart was already requested.
     * @returns why RBAC or admission denies it; undefined if neither does
     */
    restart(pod: SurgedPod): Promise<string | undefined>;
    /** Lets the rollouts delete these pods of the node, by default all that any run has held there, or on any node. Idempotent. */
    release(node: string | undefined, pods?: readonly MovingPod[]): Promise<void>;
    /** Cancels this restart and deletes its new pod, unless the old one is already terminating. Idempotent. */
    revert(pod: SurgedPod): Promise<void>;
}

/** Rolling restarts, which start a Deployment's new pod before the old one terminates. */
export interface RolloutControl extends RolloutReadings, RolloutChanges {}
