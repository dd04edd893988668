import type { EvictablePod, EvictedPod } from "./pods";

/** The only pod that its owner wants: while it moves nobody serves, unless the new one comes first. */
export interface SinglePod extends EvictedPod {
    readonly uid: string;
    readonly node: string;
    /** Why its owner cannot make the new one first, as a sentence part; empty when it can. */
    readonly obstacle: string;
}

/** A pod that no rollout is going to replace. */
export interface AbandonedPod {
    readonly uid: string;
    /** What became of the rollout, as the predicate of a sentence. */
    readonly reason: string;
}

/** What Deployments tell of pods that they can move without a gap. */
export interface RolloutReadings {
    /** Those of these pods that are the only one their owner wants, apart from those that are ending. */
    singles(pods: readonly EvictablePod[]): Promise<readonly SinglePod[]>;
    /** What the rollouts of these pods' Deployments still lack, in words. Empty: they are complete. One that is gone lacks nothing. */
    unfinished(pods: readonly EvictedPod[]): Promise<readonly string[]>;
    /** Those of these pods that are not terminating, although their Deployment's rollout is complete or paused. */
    abandoned(pods: readonly Omit<SinglePod, "obstacle">[]): Promise<readonly AbandonedPod[]>;
}

/** Moves them. */
export interface RolloutChanges {
    /**
     * Has the pod's Deployment make its pod anew, as `kubectl rollout restart` does. Nothing when a rollout is under way, which
     * does the same, or when this very restart was ordered before.
     * @param at ISO time that stands for the restart
     */
    restart(pod: EvictedPod, at: string): Promise<void>;
}

/** Deployments that make a new pod before the old one ends. */
export interface RolloutControl extends RolloutReadings, RolloutChanges {}
