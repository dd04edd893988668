import type { V1LabelSelector } from "@kubernetes/client-node";
import { kindToAwait, ownerLabel, type AwaitedKind } from "../../cluster/awaitedOwners";
import { ownerKey } from "../../cluster/ownerTurns";
import type { Workload } from "../../cluster/pods";
import { readEach, type ClusterReads, type Resources, type Where } from "./clusterReads";
import type { Owner, Pod } from "./pod";
import { controllerOf, isFinished } from "./podView";

/** Pods of more ReplicaSets than this are asked about by one list of all Deployments: each has many old ReplicaSets. */
const MANY = 200;
/** On pods of Deployments, and the end of their ReplicaSet's name (kubernetes' pkg/controller/deployment/sync.go, getNewReplicaSet). */
const HASH = "pod-template-hash";

/**
 * The top controller of each pod that can be asked for its pods, for example `Deployment/shop`, otherwise what controls the pod
 * itself; empty for a bare pod. A ReplicaSet of somebody else, such as an Argo Rollout's, says itself what it wants and has. In
 * the order of the pods.
 */
export async function ownerNames(reads: ClusterReads, pods: readonly Pod[]): Promise<string[]> {
    const parents = await parentsOf(reads, pods);
    const nameOf = (controller: Owner | undefined): string => {
        const parent = controllerName(parents.get(controller?.uid));
        return kindToAwait(parent) === undefined ? controllerName(controller) : parent;
    };
    const controllers = pods.map(controllerOf);
    // Each is named once, however many pods it has.
    const different = new Map(controllers.map((controller) => [controller?.uid, controller]));
    const names = new Map([...different].map(([uid, controller]) => [uid, nameOf(controller)]));
    return controllers.map((controller) => names.get(controller?.uid) ?? "");
}

/** By the uid of a ReplicaSet, what controls it. */
type Parents = ReadonlyMap<string | undefined, Owner | undefined>;

/** Asked anew each time: a ReplicaSet can lose its Deployment (`kubectl delete --cascade=orphan`) and be adopted by another. */
async function parentsOf(reads: ClusterReads, pods: readonly Pod[]): Promise<Parents> {
    const ofSets = pods.filter((pod) => controllerOf(pod)?.kind === "ReplicaSet");
    const sets = new Map(ofSets.map((pod) => [controllerOf(pod)?.uid, pod]));
    if (sets.size > MANY) return parentsByName(reads, sets);
    const where = [...sets.values()].map((pod): Where => {
        const { namespace } = pod.metadata ?? {};
        return { namespace, name: controllerOf(pod)?.name ?? "" };
    });
    const found = await readEach(where, (set) => reads.listMetadata("apps/v1/replicasets", set));
    return new Map(found.flat().map((set) => [set.metadata?.uid, controllerOf(set)]));
}

/** A Deployment of that name is the parent: it would have adopted a ReplicaSet that another one had left behind. */
async function parentsByName(reads: ClusterReads, sets: ReadonlyMap<string | undefined, Pod>): Promise<Parents> {
    const deployments = await reads.list("apps/v1/deployments");
    const there = new Set(deployments.map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`));
    return new Map(
        [...sets].map(([uid, pod]) => {
            const end = `-${pod.metadata?.labels?.[HASH] ?? ""}`;
            const set = controllerOf(pod)?.name ?? "";
            const name = set.slice(0, -end.length);
            const isParent = end !== "-" && set.endsWith(end) && there.has(`${pod.metadata?.namespace}/${name}`);
            return [uid, isParent ? { apiVersion: "apps/v1", kind: "Deployment", name, uid: "" } : undefined];
        }),
    );
}

/** As kubectl writes it: with the group where that is a custom resource's, which has a dot (apiextensions' validation of `group`). */
function controllerName(controller: Owner | undefined): string {
    if (controller === undefined) return "";
    const { apiVersion, kind, name } = controller;
    const group = apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
    return `${group.includes(".") ? `${kind}.${group}` : kind}/${name}`;
}

/** What owners of the awaited kinds have in common. */
interface Replicated {
    readonly spec?: {
        readonly replicas?: number;
        readonly selector?: V1LabelSelector;
        readonly template?: { readonly spec?: { readonly nodeName?: string } };
    };
    readonly status?: { readonly availableReplicas?: number; readonly observedGeneration?: number };
    readonly metadata?: { readonly generation?: number };
}

const RESOURCES = {
    Deployment: "apps/v1/deployments",
    ReplicaSet: "apps/v1/replicasets",
    StatefulSet: "apps/v1/statefulsets",
} as const satisfies Partial<Readonly<Record<AwaitedKind, keyof Resources>>>;

/** The unfinished pods that an owner controls directly. */
export async function controlledPods(reads: ClusterReads, { namespace, owner }: Workload): Promise<Pod[]> {
    const all = await reads.list("v1/pods", { namespace });
    return all.filter((pod) => controllerName(controllerOf(pod)) === owner && !isFinished(pod));
}

/** How many pods an owner wants; none when it is gone, or of a kind that cannot be asked. */
export async function wantedPods(reads: ClusterReads, owner: Workload): Promise<number> {
    const found = await readOwner(reads, owner);
    return found === undefined ? 0 : (found.spec?.replicas ?? 1);
}

/** Owners of evicted pods with fewer available pods than they want, in words (TRAPS 32). One that is gone wants none. */
export async function shortOwners(reads: ClusterReads, evicted: readonly Workload[]): Promise<string[]> {
    const owners = new Map(evicted.map((workload) => [ownerKey(workload), workload]));
    const seen = await readEach([...owners.values()], async (owner) => {
        const found = await readOwner(reads, owner);
        return found === undefined ? [] : shortage(found, owner);
    });
    return seen.flat();
}

/** An owner of pods; undefined for one of another kind, and for one that is gone. */
export async function readOwner(reads: ClusterReads, { namespace, owner }: Workload): Promise<Replicated | undefined> {
    const kind = kindToAwait(owner);
    if (kind === undefined) return undefined;
    const name = owner.slice(kind.length + 1);
    if (kind !== "ReplicationController") return reads.read(RESOURCES[kind], name, namespace);
    const found = await reads.read("v1/replicationcontrollers", name, namespace);
    return found && { ...found, spec: { ...found.spec, selector: { matchLabels: found.spec?.selector ?? {} } } };
}

/** How many of the pods that a workload wants have to be ready. */
export function requiredPods(wanted: number, { readyBefore = wanted, waiting = 0 }: Workload): number {
    return Math.min(wanted, readyBefore) - waiting;
}

/** What an owner says that it has too few of. */
export function shortage({ spec, status, metadata }: Replicated, workload: Workload): string[] {
    const wanted = spec?.replicas ?? 1;
    const available = status?.availableReplicas ?? 0;
    const name = ownerLabel(workload);
    if ((status?.observedGeneration ?? 0) < (metadata?.generation ?? 0)) return [`${name} is being updated`];
    return available < requiredPods(wanted, workload) ? [`${name} has ${available} of ${wanted} pods available`] : [];
}
