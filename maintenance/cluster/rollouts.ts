import type { EvictablePod, EvictedPod } from "./pods";

/** The pod of a workload with one replica. Evicting it causes downtime, unless its replacement starts first. */
export interface SinglePod extends EvictedPod {
    readonly uid: string;
    readonly node: string;
    /** Why its owner cannot start the replacement first, as a clause; empty if it can. */
    readonly obstacle: string;
}

/** A pod that no rollout is going to replace. */
export interface AbandonedPod {
    readonly uid: string;
    /** What became of the rollout, as the predicate of a sentence. */
    readonly reason: string;
}

/** Reads which single-replica workloads can move without downtime. */
export interface RolloutReadings {
    /** The given pods that are their owner's only replica, except those that are terminating. */
    singles(pods: readonly EvictablePod[]): Promise<readonly SinglePod[]>;
    /**
     * Describes the unfinished rollouts of these pods' Deployments; empty if all are complete. A deleted Deployment
     * counts as complete.
     */
    unfinished(pods: readonly EvictedPod[]): Promise<readonly string[]>;
    /** The given pods that are not terminating, although their Deployment's rollout is complete or paused. */
    abandoned(pods: readonly Omit<SinglePod, "obstacle">[]): Promise<readonly AbandonedPod[]>;
}

/** Moves single-replica Deployments. */
export interface RolloutChanges {
    /**
     * Restarts the pod's Deployment, like `kubectl rollout restart`. Does nothing if a rollout is in progress, which
     * replaces the pod anyway, or if this restart was already requested.
     * @param at the ISO time that identifies the restart
     */
    restart(pod: EvictedPod, at: string): Promise<void>;
}

/** Rolling restarts, which start a Deployment's new pod before the old one terminates. */
export interface RolloutControl extends RolloutReadings, RolloutChanges {}
