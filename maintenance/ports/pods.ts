import type { V1Pod } from "@kubernetes/client-node";
import type { Duration } from "../../model/duration";
import { shortList } from "../base/shortList";
import type { LocalState } from "./impact";
import type { Resources } from "./nodes";
import type { ApiError } from "./apiErrors";

/** A pod that a drain must evict: not a DaemonSet pod, a static pod or a finished pod. */
export interface EvictablePod extends LocalState {
    readonly namespace: string;
    readonly name: string;
    readonly uid: string;
    readonly node: string;
    /**
     * Its top-level controller if that reports its replicas, and otherwise its direct controller, for example
     * `Deployment/shop`; empty for a bare pod.
     */
    readonly owner: string;
    /** It is evicted first, because it has volumes or the storage label. */
    readonly storage: boolean;
    /** PersistentVolumeClaims that it uses, as `namespace/name`. */
    readonly claims: readonly string[];
    /** It tolerates the cordon, so its replacement may be scheduled on the same node. */
    readonly toleratesCordon: boolean;
    /** kubelet has accepted it. Until then, it has run nothing. */
    readonly started: boolean;
    /** It is already terminating. */
    readonly ending: boolean;
    /** Its termination grace period. */
    readonly graceSeconds: number;
    /** It is ready and not terminating, so it counts as a ready replica. */
    readonly serves: boolean;
    /** Each of its containers has a preStop hook with the `sleep` action, for at least this many seconds. */
    readonly sleepSeconds?: number;
    /**
     * Set if it has a preStop hook or a sidecar. kubelet then tracks the grace period itself, so a pause of kubelet
     * uses part of it up.
     */
    readonly isTimedByKubelet?: true;
    readonly requests: Resources;
    /** Its priority lets the scheduler delete ordinary pods to make room for its replacement. */
    readonly mayPreempt?: true;
    /** It has been released from its ReplicaSet, and its replacement is available. */
    readonly isSpare?: true;
}

/** A workload's only pod. Evicting it causes downtime, unless its replacement starts first. */
export interface SinglePod extends PodIdentity, Pick<EvictablePod, "owner" | "node"> {
    /** Why its owner cannot start the replacement first, as a clause; undefined if it can. */
    readonly obstacle: string | undefined;
}

/** Which Deployments start a new pod before the old one terminates. */
export interface SurgeSettings {
    readonly surge: boolean;
    /** Whether that includes those whose two pods would write to the same volume, and only pods without a Service. */
    readonly surgeShared?: boolean | undefined;
}

/** Whether the pod is certain to keep running for that long after its eviction. Any other hook can fail or return at once. */
export function sleepsFor({ sleepSeconds = 0 }: EvictablePod, delay: Duration): boolean {
    return sleepSeconds * 1000 >= delay.milliseconds;
}

/** A pod that gets requests from a Service, also while it terminates. A Service with only metrics ports does not count. */
export interface ServingPod extends PodIdentity {
    readonly node: string;
    /** `namespace/DaemonSet/name`, or `namespace/Pod/name` for a static pod; undefined for a pod that a drain evicts. */
    readonly nodeWorkload?: string | undefined;
    /**
     * Whether one of its Services has a ready endpoint on another node, which takes over when this pod is not ready.
     */
    readonly isReplaceable: boolean;
    /** Whether one of its Services has a UDP port, and no traffic policy that relies on a terminating endpoint. */
    readonly servesUdp: boolean;
    /**
     * Whether it is behind a NodePort with `externalTrafficPolicy: Local`, which has no `healthCheckNodePort` for a
     * load balancer to probe.
     */
    readonly hasLocalNodePort: boolean;
}

/** A pod owner, and how many of its pods must be ready: by default, all desired replicas. */
export interface Workload extends Pick<EvictablePod, "namespace" | "owner"> {
    /** The number of ready pods before the run; no more are required. */
    readonly readyBefore?: number | undefined;
    /** The number of its pods that are waiting for their node to return. */
    readonly waiting?: number;
}

/** Distinguishes a pod from a later one with the same name. */
export type PodIdentity = Pick<EvictablePod, "namespace" | "name" | "uid">;

/** The first few of these pods, each as `namespace/name`. */
export function podNames(pods: readonly PodIdentity[]): string {
    return shortList(pods.map(({ namespace, name }) => `${namespace}/${name}`));
}

/** The nodes of these pods, each once. */
export function nodesOf(pods: readonly { readonly node: string }[]): string[] {
    return [...new Set(pods.map(({ node }) => node))];
}

/** A workload with a pod on a node, or a DaemonSet or static pod of the node, that is not healthy. */
export interface PodFault {
    readonly node: string;
    /** `namespace/Kind/name` of the owner, or of the static pod. */
    readonly key: string;
    /** How many pods of the workload are ready; undefined for a DaemonSet or static pod. */
    readonly ready?: number;
    readonly text: string;
    /** The workload has fewer ready pods than it wants. */
    readonly isDegraded?: boolean;
    /** Whether the fault is so recent that the pod may only be starting. */
    readonly isRecent: boolean;
}

/** What is known of an evicted pod after it is gone. */
export interface EvictedPod extends Workload {
    readonly name: string;
    /** It was scheduled on the cordoned node as the replacement of an evicted pod. */
    readonly isReplacement?: true;
    /** Missing in the journal of a run that an earlier version started; its endpoints then count as removed. */
    readonly uid?: string;
    /** Also missing in such a journal. */
    readonly claims?: readonly string[];
}

export interface BudgetView {
    readonly namespace: string;
    readonly name: string;
    readonly disruptionsAllowed: number;
    /** It has an owner, whose operator may change it during a drain. */
    readonly isManaged?: true;
    /** Uids of the pods that it selects. */
    readonly pods: readonly string[];
    /** The pods that are on a node and are not ready, and so count against it. */
    readonly unready?: readonly Pick<EvictablePod, "name" | "node">[];
    /**
     * Names of pods whose eviction was granted, but which are not deleted yet. If the request was interrupted, they count against
     * the PDB for two minutes.
     */
    readonly disrupted?: { readonly pods: readonly string[]; readonly allowedAfterExpiry: number };
}

/** Where a storage operator that manages PDBs by failure domain keeps its data. */
export interface StorageLayout {
    /**
     * The failure domain of each pod, by UID. After the first eviction in a domain, the storage operator allows the
     * others there, and blocks all other domains.
     */
    readonly domains: Readonly<Record<string, string>>;
    /** UIDs of its pods that are bound to a node and hold no data. */
    readonly dataless: readonly string[];
}

/** The disruptions that a PDB allows once its interrupted evictions have expired. */
export function settledDisruptions({ disrupted, disruptionsAllowed }: BudgetView): number {
    return disrupted?.allowedAfterExpiry ?? disruptionsAllowed;
}

/**
 * `blocked`: refused for now. `reason` is the API server's message, and `budget` is the PDB's `namespace/name`, or
 * empty if something else blocks. `forbidden`: these credentials may not evict pods there, so a retry cannot help.
 */
export type EvictionResult =
    | { readonly kind: "evicted" }
    | { readonly kind: "gone" }
    | { readonly kind: "blocked"; readonly budget: string; readonly reason: string }
    | { readonly kind: "forbidden"; readonly reason: string };

/** A problem with evicting a pod that is evident from the API objects, before any attempt. */
export interface PodObstacle {
    /** `namespace/name`. */
    readonly pod: string;
    readonly node: string;
    /** True if a drain would time out on it. Otherwise the eviction succeeds, and this is only a warning. */
    readonly isPermanent: boolean;
    /** The pod can run only on its node, and returns there after the uncordon. */
    readonly isBound?: true;
    /** It has a volume that no other node can reach. */
    readonly hasLocalData?: true | undefined;
    /** A drain waits for it until a controller removes its finalizer. */
    readonly mayBlock?: true;
    /** Its eviction fails its Job. */
    readonly failsJob?: true;
    /** Completes a sentence about the pod. */
    readonly why: string;
    /** What to do. */
    readonly next: string;
    /** Findings with the same value are reported once: a DaemonSet has a pod on each of hundreds of nodes. */
    readonly groupKey?: string | undefined;
}

/** Returns a test for the pods that, according to these obstacles, can run only on their node. */
export function boundTest(obstacles: readonly PodObstacle[]): (pod: PodIdentity) => boolean {
    const bound = new Set(obstacles.filter(({ isBound }) => isBound).map(({ pod }) => pod));
    return ({ namespace, name }) => bound.has(`${namespace}/${name}`);
}

/** Makes a Deployment start a pod's replacement while the pod keeps serving. Each method is idempotent. */
export interface PodRelease {
    /** Releases a pod from its ReplicaSet, with one patch. @returns why RBAC or admission denies that */
    release(pod: PodIdentity, options: { readonly dryRun: boolean }): Promise<string | undefined>;
    /** Returns a released pod to its ReplicaSet, which then deletes the replacement, without the SIGTERM delay. */
    takeBack(pod: PodIdentity): Promise<void>;
    /** Removes the label and `minReadySeconds` that a killed run of version 0.5.0 has left on Deployments. */
    removeHolds(): Promise<void>;
}

/** Changes to pods, and their dry runs. `drain/` judges pods through `ClusterReads`. */
export interface PodControl extends PodRelease {
    /**
     * One eviction attempt. With `dryRun`, the API server only reports its decision.
     * @throws if no API server responds, or none accepts the credentials
     */
    evict(pod: EvictablePod, options: { readonly dryRun: boolean }): Promise<EvictionResult>;
    /**
     * For the policy `force`: deletes the pod with its own grace period, bypassing PDBs. Succeeds if it is already
     * gone.
     */
    delete(pod: EvictablePod): Promise<void>;
    /**
     * Sets the pod's Ready condition to false, as the node controller does. A kubelet that reaches the API sets it back within 10 s.
     * @returns why RBAC or admission control refuses; undefined on success, and for a pod that is gone
     */
    markUnready(pod: PodIdentity, options: { readonly dryRun: boolean }): Promise<string | undefined>;
    /**
     * Creates the pod in a server-side dry run.
     * @returns the API server's refusal; undefined if it admits the pod
     * @throws if no API server responds
     */
    tryCreate(pod: V1Pod): Promise<ApiError | undefined>;
}
