import type { Resources } from "./nodes";

/** A pod that a drain has to move: no DaemonSet's, no static and no finished one. */
export interface EvictablePod {
    readonly namespace: string;
    readonly name: string;
    readonly uid: string;
    readonly node: string;
    /** Its top controller that can be asked for its pods, or what controls the pod itself, for example `Deployment/shop`; empty for a bare pod. */
    readonly owner: string;
    /** It goes first: it has volumes, or the storage label. */
    readonly storage: boolean;
    /** PersistentVolumeClaims that it uses, as `namespace/name`. */
    readonly claims: readonly string[];
    /** Its replacement may come back to the node, cordoned as it is. */
    readonly toleratesCordon: boolean;
    /** Kubelet has taken it up; before, it has done nothing yet. */
    readonly started: boolean;
    /** It was deleted or evicted already. */
    readonly ending: boolean;
    /** How long it may take to end before it is killed. */
    readonly graceSeconds: number;
    /** It is ready and not ending, so it counts for its owner. */
    readonly serves: boolean;
    readonly requests: Resources;
}

/** What is known of an evicted pod after it is gone. */
export interface EvictedPod extends Pick<EvictablePod, "namespace" | "name" | "owner"> {
    /** Missing in the notes of a run that an earlier version began; its endpoints then count as gone. */
    readonly uid?: string;
    /** Missing there, too. */
    readonly claims?: readonly string[];
}

export interface BudgetView {
    readonly namespace: string;
    readonly name: string;
    readonly disruptionsAllowed: number;
    /** Uids of the pods that it selects. */
    readonly pods: readonly string[];
}

/**
 * `blocked`: not now, in the server's own words; `budget` is `namespace/name`, empty when something else blocks.
 * `forbidden`: these credentials may evict nothing there, now or later.
 */
export type EvictionResult =
    | { readonly kind: "evicted" }
    | { readonly kind: "gone" }
    | { readonly kind: "blocked"; readonly budget: string; readonly reason: string }
    | { readonly kind: "forbidden"; readonly reason: string };

/** What the API's objects say against moving a pod, before anybody tries. */
export interface PodObstacle {
    /** `namespace/name`. */
    readonly pod: string;
    readonly node: string;
    /** A drain would wait in vain. Otherwise the pod goes, and somebody should know what comes of it. */
    readonly isLasting: boolean;
    /** As the end of a sentence about the pod. */
    readonly why: string;
    /** What to do. */
    readonly next: string;
    /** Equal for pods of which one is told for all: a DaemonSet has one on each of hundreds of nodes. */
    readonly kin?: string | undefined;
}

/** What the API tells of pods that would have to move. */
export interface PodReadings {
    /** Pods to evict from these nodes. */
    evictable(nodes: readonly string[]): Promise<readonly EvictablePod[]>;
    budgets(): Promise<readonly BudgetView[]>;
    /** Whether something else than a budget, such as an admission webhook, has a say in evictions. */
    evictionsAreWatched(): Promise<boolean>;
    /** What pods of these nodes cannot be moved for, or would be lost by. */
    obstacles(nodes: readonly string[]): Promise<readonly PodObstacle[]>;
    /**
     * What the pod's owner lacks of the pods that it wants, in words: it loses none while it is short. A pod that was
     * evicted a moment ago is missing already. Empty: nothing, or nobody can say.
     */
    lacking(pod: Pick<EvictablePod, "namespace" | "owner">): Promise<readonly string[]>;
    /** Of these evicted pods: endpoints that still name one, owners with fewer ready pods than wanted; in words. Empty: none. */
    unsettled(evicted: readonly EvictedPod[]): Promise<readonly string[]>;
}

/** Moves them. */
export interface PodChanges {
    /**
     * One attempt. With `dryRun` the server decides and nothing happens.
     * @throws when no server answers, or none knows who asks
     */
    evict(pod: EvictablePod, options: { readonly dryRun: boolean }): Promise<EvictionResult>;
    /** Past every budget, with the pod's own grace: policy `force`. Gone already is success. */
    delete(pod: EvictablePod): Promise<void>;
}

/** Pods of the Kubernetes API. */
export interface PodControl extends PodReadings, PodChanges {}
