import type { V1DaemonSet, V1EndpointSlice, V1Pod } from "@kubernetes/client-node";
import { type OwnDaemonSet, type NodeLocalPods, REMEDIATION_EXCLUSION } from "../ports/nodes";
import type { ClusterReads } from "../ports/clusterReads";
import { belongsToNode, controllerOf, isFinished, isMirror, isReady, qualifiedName } from "./objects/podView";
import { endpointSlices } from "./objects/endpoints";

// Checks the pods that belong to a node and that a drain does not move: DaemonSet pods and static pods.

/** A node's DaemonSet pods and static pods. @param pods all pods on the node */
export async function nodeLocalPods(reads: ClusterReads, pods: readonly V1Pod[]): Promise<NodeLocalPods> {
    const own = activeNodePods(pods);
    const uids = new Set(own.map((pod) => controllerOf(pod)?.uid));
    return {
        daemonSets: (await daemonSets(reads)).filter(({ uid }) => uids.has(uid)),
        staticPods: own.filter(isMirror).map(qualifiedName),
        containers: own.flatMap(containerIds),
    };
}

/**
 * Describes a node's DaemonSet pods, static pods and their endpoints that are missing or not ready (TRAPS 33, 64).
 * @param pods all pods on the node
 * @param before what ran there before a reboot
 */
export async function unreadyLocalPods(
    reads: ClusterReads,
    pods: readonly V1Pod[],
    before?: NodeLocalPods,
): Promise<string[]> {
    const own = activeNodePods(pods);
    const unready = unreadyPods(pods, before);
    if (unready.length > 0) return unready;
    const slices = await endpointSlices(
        reads,
        own.map(({ metadata }) => metadata?.namespace ?? ""),
    );
    return unreadyEndpoints(slices, own);
}

/** Like {@link unreadyLocalPods}, without the endpoints. */
export function unreadyPods(pods: readonly V1Pod[], before?: NodeLocalPods): string[] {
    const own = activeNodePods(pods);
    const staleContainerIds = new Set(before?.containers);
    return [...terminatedWithoutReplacement(pods, own), ...own.flatMap((pod) => whyUnready(pod, staleContainerIds))];
}

/**
 * Describes the pods that ran on a node before a reboot and are missing now. A DaemonSet that was deleted or changed
 * meanwhile is skipped, because it may no longer select the node.
 * @param pods all pods on the node
 */
export async function missingLocalPods(
    reads: ClusterReads,
    pods: readonly V1Pod[],
    before: NodeLocalPods,
): Promise<string[]> {
    const own = activeNodePods(pods);
    const uids = new Set(own.map((pod) => controllerOf(pod)?.uid));
    const gone = before.daemonSets.filter(({ uid }) => !uids.has(uid));
    const currentVersions = new Set((gone.length === 0 ? [] : await daemonSets(reads)).map(version));
    const mirrors = new Set(own.filter(isMirror).map(qualifiedName));
    return [
        ...gone
            .filter((set) => currentVersions.has(version(set)))
            .map(({ name }) => `DaemonSet ${name} has no pod on the node`),
        ...before.staticPods.filter((pod) => !mirrors.has(pod)).map((pod) => `${pod} is missing`),
    ];
}

function activeNodePods(pods: readonly V1Pod[]): V1Pod[] {
    return pods.filter((pod) => belongsToNode(pod) && !isFinished(pod));
}

/** A terminated pod counts as missing until its DaemonSet has replaced it. */
function terminatedWithoutReplacement(pods: readonly V1Pod[], own: readonly V1Pod[]): string[] {
    const replaced = new Set(own.map(replacementKey));
    return pods
        .filter((pod) => belongsToNode(pod) && isFinished(pod) && !replaced.has(replacementKey(pod)))
        .map((pod) => `${qualifiedName(pod)} has terminated`);
}

/** All DaemonSets, except those whose pods return only after the uncordon. */
async function daemonSets(reads: ClusterReads): Promise<OwnDaemonSet[]> {
    return (await reads.list("apps/v1/daemonsets"))
        .filter((set) => !avoidsExcludedNodes(set))
        .map((set) => ({
            name: qualifiedName(set),
            uid: set.metadata?.uid ?? "",
            generation: set.metadata?.generation ?? 0,
        }));
}

function version({ uid, generation }: OwnDaemonSet): string {
    return `${uid} ${generation}`;
}

/** Equal for a pod and its replacement on the same node: the DaemonSet's UID, or a static pod's name. */
function replacementKey(pod: V1Pod): string | undefined {
    return isMirror(pod) ? qualifiedName(pod) : controllerOf(pod)?.uid;
}

/** Names a DaemonSet or static pod so that its replacement has the same key. */
export function localPodKey(pod: V1Pod): string {
    const { namespace, name } = pod.metadata ?? {};
    return isMirror(pod) ? `${namespace}/Pod/${name}` : `${namespace}/DaemonSet/${controllerOf(pod)?.name}`;
}

function containerIds({ status }: V1Pod): string[] {
    return (status?.containerStatuses ?? []).flatMap(({ containerID }) => containerID ?? []);
}

/** Ready is not enough: until kubelet updates its status, a pod still shows its containers from before the reboot. */
function whyUnready(pod: V1Pod, staleContainerIds: ReadonlySet<string>): string[] {
    const name = qualifiedName(pod);
    if (pod.metadata?.deletionTimestamp !== undefined) return [`${name} is being replaced`];
    if (containerIds(pod).some((id) => staleContainerIds.has(id)))
        return [`${name} still reports its status from before the reboot`];
    return isReady(pod) ? [] : [`${name} is not ready`];
}

function unreadyEndpoints(slices: readonly V1EndpointSlice[], pods: readonly V1Pod[]): string[] {
    const uids = new Set(pods.map(({ metadata }) => metadata?.uid));
    return slices.flatMap(({ metadata, endpoints }) =>
        (endpoints ?? [])
            .filter(({ targetRef, conditions }) => conditions?.ready === false && uids.has(targetRef?.uid))
            .map(({ targetRef }) => `${metadata?.namespace}/${targetRef?.name} is not a ready endpoint yet`),
    );
}

/** Whether the exclusion label removes this DaemonSet's pod from a node, as it does the agent of Self Node Remediation. */
function avoidsExcludedNodes({ spec }: V1DaemonSet): boolean {
    const required = spec?.template.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
    return (required?.nodeSelectorTerms ?? [])
        .flatMap(({ matchExpressions = [] }) => matchExpressions)
        .some(({ key }) => key === REMEDIATION_EXCLUSION.label);
}
