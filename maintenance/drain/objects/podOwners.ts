import type { V1OwnerReference, V1Pod, V1ReplicaSetSpec, V1ReplicaSetStatus } from "@kubernetes/client-node";
import { readEach } from "../../base/concurrently";
import type { ClusterReads, Resources, ListFilter, MetadataOnly } from "../../ports/clusterReads";
import type { EvictablePod, Workload } from "../../ports/pods";
import { controllerOf, isFinished, qualifiedName } from "./podView";

/**
 * Beyond this many ReplicaSets, one list of all Deployments replaces the single lookups. Listing ReplicaSets would cost
 * more, because each Deployment has many old ones.
 */
const MAX_SINGLE_LOOKUPS = 200;
/**
 * The label on a Deployment's pods, whose value is also the suffix of their ReplicaSet's name (Kubernetes'
 * pkg/controller/deployment/sync.go, getNewReplicaSet).
 */
export const HASH_LABEL = "pod-template-hash";
/** On a pod that a run has released from its ReplicaSet. It has the value of the {@link HASH_LABEL} that it replaces. */
export const RELEASED_LABEL = "quorate.dev/released";

/** The Deployment of a pod that a run has released; undefined for any other pod. */
export function releasedFrom({ metadata }: V1Pod): V1OwnerReference | undefined {
    if (metadata?.labels?.[RELEASED_LABEL] === undefined) return undefined;
    return metadata.ownerReferences?.find(({ kind }) => kind === "Deployment");
}

/**
 * The owner of each pod, in the pods' order: its top-level controller if that reports its replicas, for example
 * `Deployment/shop`, and otherwise its direct controller. Empty for a bare pod. For a ReplicaSet of another controller,
 * such as an Argo Rollout, the owner is the ReplicaSet, which reports its own replicas.
 */
export async function ownerNames(reads: ClusterReads, pods: readonly V1Pod[]): Promise<string[]> {
    const parents = await parentsOf(reads, pods);
    const nameOf = (controller: V1OwnerReference | undefined): string => {
        const parent = controllerName(parents.get(controller?.uid));
        return kindToAwait(parent) === undefined ? controllerName(controller) : parent;
    };
    const controllers = pods.map((pod) => controllerOf(pod) ?? releasedFrom(pod));
    // Computed once for each controller, however many pods it has.
    const distinct = new Map(controllers.map((controller) => [controller?.uid, controller]));
    const names = new Map([...distinct].map(([uid, controller]) => [uid, nameOf(controller)]));
    return controllers.map((controller) => names.get(controller?.uid) ?? "");
}

/** The controller of each ReplicaSet, by the ReplicaSet's UID. */
type Parents = ReadonlyMap<string | undefined, V1OwnerReference | undefined>;

/** Never cached: a ReplicaSet can lose its Deployment (`kubectl delete --cascade=orphan`) and be adopted by another. */
async function parentsOf(reads: ClusterReads, pods: readonly V1Pod[]): Promise<Parents> {
    const ofSets = pods.filter((pod) => controllerOf(pod)?.kind === "ReplicaSet");
    const sets = new Map(ofSets.map((pod) => [controllerOf(pod)?.uid, pod]));
    if (sets.size > MAX_SINGLE_LOOKUPS) return parentsByName(reads, sets);
    const where = [...sets.values()].map((pod): ListFilter => {
        const { namespace } = pod.metadata ?? {};
        return { namespace, name: controllerOf(pod)?.name ?? "" };
    });
    const found = await readEach(where, (set) => reads.listMetadata("apps/v1/replicasets", set));
    return new Map(found.flat().map((set) => [set.metadata?.uid, controllerOf(set)]));
}

/**
 * Derives each Deployment from its ReplicaSet's name. A Deployment with that name would have adopted an orphaned
 * ReplicaSet.
 */
async function parentsByName(reads: ClusterReads, sets: ReadonlyMap<string | undefined, V1Pod>): Promise<Parents> {
    const deployments = await reads.list("apps/v1/deployments");
    const existing = new Set(deployments.map(qualifiedName));
    return new Map(
        [...sets].map(([uid, pod]) => {
            const suffix = `-${pod.metadata?.labels?.[HASH_LABEL] ?? ""}`;
            const set = controllerOf(pod)?.name ?? "";
            const name = set.slice(0, -suffix.length);
            const isParent =
                suffix !== "-" && set.endsWith(suffix) && existing.has(`${pod.metadata?.namespace}/${name}`);
            return [uid, isParent ? { apiVersion: "apps/v1", kind: "Deployment", name, uid: "" } : undefined];
        }),
    );
}

/**
 * `Kind/name`, as kubectl writes it. A custom resource gets its group, which always has a dot (apiextensions'
 * validation).
 */
function controllerName(controller: V1OwnerReference | undefined): string {
    if (controller === undefined) return "";
    const { apiVersion, kind, name } = controller;
    const group = apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
    return `${group.includes(".") ? `${kind}.${group}` : kind}/${name}`;
}

/** The fields that Deployments, ReplicaSets, StatefulSets and ReplicationControllers share. */
export interface Replicated extends MetadataOnly {
    readonly spec?: Partial<Pick<V1ReplicaSetSpec, "replicas" | "selector" | "template">>;
    readonly status?: Partial<Pick<V1ReplicaSetStatus, "replicas" | "availableReplicas" | "observedGeneration">>;
}

const RESOURCES = {
    Deployment: "apps/v1/deployments",
    ReplicaSet: "apps/v1/replicasets",
    StatefulSet: "apps/v1/statefulsets",
} as const satisfies Partial<Readonly<Record<AwaitedKind, keyof Resources>>>;

/** The unfinished pods that an owner controls directly. */
export async function controlledPods(reads: ClusterReads, { namespace, owner }: Workload): Promise<V1Pod[]> {
    const all = await reads.list("v1/pods", { namespace });
    return all.filter((pod) => controllerName(controllerOf(pod)) === owner && !isFinished(pod));
}

/** An owner's desired replicas; 0 if it is gone, or of a kind that does not report them. */
export async function wantedPods(reads: ClusterReads, owner: Workload): Promise<number> {
    const found = await readOwner(reads, owner);
    return found === undefined ? 0 : (found.spec?.replicas ?? 1);
}

/** Reads a workload's object; undefined if it is gone, or of a kind that does not report its replicas. */
export async function readOwner(reads: ClusterReads, { namespace, owner }: Workload): Promise<Replicated | undefined> {
    const kind = kindToAwait(owner);
    if (kind === undefined) return undefined;
    const name = owner.slice(kind.length + 1);
    if (kind !== "ReplicationController") return reads.read(RESOURCES[kind], name, namespace);
    const found = await reads.read("v1/replicationcontrollers", name, namespace);
    return found && { ...found, spec: { ...found.spec, selector: { matchLabels: found.spec?.selector ?? {} } } };
}

/** How many of a workload's desired replicas must be ready. */
export function requiredPods(wanted: number, { readyBefore = wanted, waiting = 0 }: Workload): number {
    return Math.min(wanted, readyBefore) - waiting;
}

/** Describes a shortage of available pods, according to the owner's status. */
export function shortage({ spec, status, metadata }: Replicated, workload: Workload): string[] {
    const wanted = spec?.replicas ?? 1;
    const available = status?.availableReplicas ?? 0;
    const name = ownerLabel(workload);
    if ((status?.observedGeneration ?? 0) < (metadata?.generation ?? 0)) return [`${name} is being updated`];
    return available < requiredPods(wanted, workload) ? [`${name} has ${available} of ${wanted} pods available`] : [];
}

const AWAITED_KINDS = ["Deployment", "ReplicaSet", "StatefulSet", "ReplicationController"] as const;

/**
 * A kind that reports its desired and ready replicas, so that quorate can wait for the replacements of evicted pods.
 */
type AwaitedKind = (typeof AWAITED_KINDS)[number];

/** The kind of an owner whose pods are waited for; undefined for any other. @param owner as `EvictablePod.owner` */
export function kindToAwait(owner: string): AwaitedKind | undefined {
    return AWAITED_KINDS.find((kind) => owner[kind.length] === "/" && owner.startsWith(kind));
}

/** For example `Deployment shop/web`. */
export function ownerLabel({ namespace, owner }: Pick<EvictablePod, "namespace" | "owner">): string {
    return owner.replace("/", ` ${namespace}/`);
}

/**
 * Whether an owner is expected to replace an evicted pod with one that serves. A Job is not: its work is only delayed.
 */
export function isServingOwner(owner: string): boolean {
    return owner !== "" && !owner.startsWith("Job/");
}

/** A key that is equal for pods of the same owner. Each bare pod has its own key. */
export function ownerKey({ namespace, owner, uid = "" }: Workload & { readonly uid?: string }): string {
    return owner === "" ? uid : `${namespace}/${owner}`;
}
