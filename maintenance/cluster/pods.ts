import type { Duration } from "../../model/duration";
import { shortList } from "../base/shortList";
import type { PodRisks, ReplacementResult } from "./impact";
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
    /** Each of its containers has a preStop hook with the `sleep` action, for at least this many seconds. */
    readonly sleepSeconds?: number;
    /** It has a preStop hook or a sidecar. kubelet times such a termination itself, and so counts a pause as grace period. */
    readonly isTimedByKubelet?: true;
    readonly requests: Resources;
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
    /** If it is not ready, one of its Services sends its requests to a ready endpoint on another node. */
    readonly isReplaceable: boolean;
    /** One of its Services has a UDP port, and no traffic policy that relies on a terminating endpoint. */
    readonly servesUdp: boolean;
    /** It is behind a NodePort with `externalTrafficPolicy: Local`, whose load balancer has no `healthCheckNodePort` to ask. */
    readonly hasLocalNodePort: boolean;
}

/** An owner of pods, and how many of them have to be ready: by default all that it wants. */
export interface Workload extends Pick<EvictablePod, "namespace" | "owner"> {
    /** No more than these were ready before. */
    readonly readyBefore?: number | undefined;
    /** So many wait for their node. */
    readonly waiting?: number;
}

/** Tells a pod from a later one of the same name. */
export type PodIdentity = Pick<EvictablePod, "namespace" | "name" | "uid">;

/** The first few of these pods, each as `namespace/name`. */
export function podNames(pods: readonly PodIdentity[]): string {
    return shortList(pods.map(({ namespace, name }) => `${namespace}/${name}`));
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
    /** It may only be a pod that is starting. */
    readonly isRecent: boolean;
}

/** What is known of an evicted pod after it is gone. */
export interface EvictedPod extends Workload {
    readonly name: string;
    /** It had come to the cordoned node in place of an evicted pod. */
    readonly isReplacement?: true;
    /** Missing in the notes of a run that an earlier version began; its endpoints then count as gone. */
    readonly uid?: string;
    /** Missing there, too. */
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
    /** Those that are on a node and are not ready, and so count against it. */
    readonly unready?: readonly Pick<EvictablePod, "name" | "node">[];
    /**
     * Names of pods whose eviction was granted, but which are not deleted yet. If the request was interrupted, they count against
     * the PDB for two minutes.
     */
    readonly disrupted?: { readonly pods: readonly string[]; readonly allowedAfterExpiry: number };
}

/** Where a storage operator that manages PDBs by failure domain keeps its data. */
export interface StorageLayout {
    /** By pod UID. After the first eviction in a domain, the operator allows the others there, and blocks all other domains. */
    readonly domains: Readonly<Record<string, string>>;
    /** UIDs of its pods that are bound to a node and hold no data. */
    readonly dataless: readonly string[];
}

/** The disruptions that a PDB allows once its interrupted evictions have expired. */
export function settledDisruptions({ disrupted, disruptionsAllowed }: BudgetView): number {
    return disrupted?.allowedAfterExpiry ?? disruptionsAllowed;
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
    /** The pod can run only on its node, and returns there after the uncordon. */
    readonly isBound?: true;
    /** It has a volume that no other node can reach. */
    readonly hasLocalData?: true;
    /** Its eviction fails its Job. */
    readonly failsJob?: true;
    /** As the end of a sentence about the pod. */
    readonly why: string;
    /** What to do. */
    readonly next: string;
    /** Equal for pods of which one is told for all: a DaemonSet has one on each of hundreds of nodes. */
    readonly kin?: string | undefined;
}

/** Returns a test for the pods that, according to these obstacles, can run only on their node. */
export function boundTest(obstacles: readonly PodObstacle[]): (pod: PodIdentity) => boolean {
    const bound = new Set(obstacles.filter(({ isBound }) => isBound).map(({ pod }) => pod));
    return ({ namespace, name }) => bound.has(`${namespace}/${name}`);
}

/** For each Service, the UIDs of the pods that are ready endpoints and not terminating. */
export type ReadyEndpoints = readonly ReadonlySet<string>[];

/** What the API tells of pods that would have to move. */
export interface PodReadings {
    /** Pods to evict from these nodes. */
    evictable(nodes: readonly string[]): Promise<readonly EvictablePod[]>;
    /** Of all namespaces, or of one. */
    budgets(namespace?: string): Promise<readonly BudgetView[]>;
    /** Of the operators that manage any of these PDBs. */
    storageLayout(budgets: readonly BudgetView[]): Promise<StorageLayout>;
    readyEndpoints(namespace: string): Promise<ReadyEndpoints>;
    /** The pods on these nodes that are serving endpoints of a Service. */
    serving(nodes: readonly string[]): Promise<readonly ServingPod[]>;
    /** Whether something else than a budget, such as an admission webhook, has a say in evictions. */
    evictionsAreWatched(): Promise<boolean>;
    /** What pods of these nodes cannot be moved for, or would be lost by. */
    obstacles(nodes: readonly string[]): Promise<readonly PodObstacle[]>;
    /** What evicting these pods puts at risk, by UID. Lists all pods of the cluster. */
    risks(pods: readonly EvictablePod[]): Promise<Readonly<Record<string, PodRisks>>>;
    /** The workloads of these pods whose new pod did not pass a server-side dry run. */
    tryReplacements(pods: readonly EvictablePod[]): Promise<readonly ReplacementResult[]>;
    /** What is not healthy on these nodes. A pod that has only just restarted counts as not ready. */
    faults(nodes: readonly string[]): Promise<readonly PodFault[]>;
    /** Whether the pod exists, and has neither finished nor started to terminate. */
    isPresent(pod: PodIdentity): Promise<boolean>;
    /** Counts the pods that an owner controls directly, for a kind that does not say how many it wants. */
    replicas(workload: Workload): Promise<{ readonly ready: number; readonly unready: number }>;
    /**
     * What the pod's owner lacks of the pods that it wants, in words: it loses none while it is short. A pod that was
     * evicted a moment ago is missing already. Empty: nothing, or nobody can say.
     */
    lacking(workload: Workload): Promise<readonly string[]>;
    /** Of these evicted pods: endpoints that still name one, owners with fewer ready pods than wanted; in words. Empty: none. */
    unsettled(evicted: readonly (Workload & Pick<EvictedPod, "uid">)[]): Promise<readonly string[]>;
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
    /**
     * Sets the pod's Ready condition to false, as the node controller does. A kubelet that reaches the API sets it back within 10 s.
     * @returns why RBAC or admission control refuses; empty on success, and for a pod that is gone
     */
    markUnready(pod: PodIdentity, options: { readonly dryRun: boolean }): Promise<string>;
}

/** Pods of the Kubernetes API. */
export interface PodControl extends PodReadings, PodChanges {}
