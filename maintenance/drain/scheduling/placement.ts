import type {
    V1NodeSelector,
    V1NodeSelectorTerm,
    V1PersistentVolume,
    V1Node,
    V1Taint,
    V1Pod,
} from "@kubernetes/client-node";
import { tolerates } from "../../../model/tolerates";
import type { PodObstacle } from "../../ports/pods";
import { isMet } from "../objects/labelSelector";

/** Why the scheduler could place a pod's replacement on no other node, and what to do. */
export type SchedulingProblem = Pick<PodObstacle, "why" | "next" | "isBound" | "hasLocalData">;

/** Taints for node conditions, which are temporary. */
const CONDITION_TAINT_PREFIX = "node.kubernetes.io/";

const DOWN_TAINTS = ["not-ready", "unreachable", "out-of-service"].map((name) => `${CONDITION_TAINT_PREFIX}${name}`);

/** Whether a node is neither cordoned nor down. */
export function isSchedulable({ spec }: V1Node): boolean {
    return spec?.unschedulable !== true && !spec?.taints?.some(({ key }) => DOWN_TAINTS.includes(key));
}

/**
 * Why a pod could run on no other node, given its volumes, its node selector and affinity, and the nodes' taints.
 * Undefined if another node fits. Inter-pod affinity and capacity are not evaluated.
 * @param volumes the PersistentVolumes of its PVCs
 * @param isExcluded rules out further nodes
 */
export function schedulingProblem(
    pod: V1Pod,
    volumes: readonly V1PersistentVolume[],
    nodes: readonly V1Node[],
    isExcluded: (node: V1Node) => boolean = () => false,
): SchedulingProblem | undefined {
    const isOther = (node: V1Node) => node.metadata?.name !== pod.spec?.nodeName && !isExcluded(node);
    const matches = (node: V1Node) =>
        volumes.every((volume) => isReachable(volume, node)) && matchesNodeAffinity(pod, node);
    const isTolerated = (node: V1Node) => untoleratedTaints(pod, node).length === 0;
    if (nodes.some((node) => isOther(node) && matches(node) && isTolerated(node))) return undefined;
    const others = nodes.filter(isOther);
    const bound = volumes.find((volume) => !others.some((node) => isReachable(volume, node)));
    if (bound !== undefined) {
        return {
            why: `has the volume ${bound.metadata?.name ?? ""}, which no other node can reach`,
            next: "move its data to another node",
            isBound: true,
            hasLocalData: true,
        };
    }
    const matching = others.filter(matches);
    if (matching.length === 0) {
        return {
            why: "may run on no other node by its node selector or affinity",
            next: "add those labels to another node, or relax the selector or affinity",
            isBound: true,
        };
    }
    const taints = new Set(
        matching.flatMap((node) => untoleratedTaints(pod, node)).map(({ key, effect }) => `${key}:${effect}`),
    );
    return {
        why: `does not tolerate the taints of the other nodes (${[...taints].join(", ")})`,
        next: "add a worker, or tolerations",
        // If it tolerates no other node at all, the cluster lacks capacity.
        ...(others.some(isTolerated) && { isBound: true }),
    };
}

/** Returns the names of the nodes that a pod's selector, affinity and tolerations allow. Pods that are alike share a set. */
export function eligibleNodes(nodes: readonly V1Node[]): (pod: V1Pod) => ReadonlySet<string> {
    const known = new Map<string, ReadonlySet<string>>();
    return (pod) => {
        const key = JSON.stringify([pod.spec?.nodeSelector, pod.spec?.affinity?.nodeAffinity, pod.spec?.tolerations]);
        const isEligible = (node: V1Node) =>
            matchesNodeAffinity(pod, node) && untoleratedTaints(pod, node).length === 0;
        const names = () => new Set(nodes.filter(isEligible).map(({ metadata }) => metadata?.name ?? ""));
        return known.getOrInsertComputed(key, names);
    };
}

function matchesNodeAffinity({ spec }: V1Pod, node: V1Node): boolean {
    const labels = node.metadata?.labels ?? {};
    return (
        Object.entries(spec?.nodeSelector ?? {}).every(([key, value]) => labels[key] === value) &&
        selectsNode(spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution, node)
    );
}

/** The scheduler compares a volume's affinity with a node's labels alone, so a term with only `matchFields` allows every node. */
function isReachable({ spec }: V1PersistentVolume, node: V1Node): boolean {
    const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms;
    const allows = ({ matchExpressions = [] }: V1NodeSelectorTerm): boolean =>
        matchExpressions.every((requirement) => isMet(requirement, node.metadata?.labels ?? {}));
    return terms?.some(allows) ?? true;
}

/** Terms are ORed, and a term without requirements matches nothing (core/v1, NodeSelectorTerm). */
export function selectsNode(selector: V1NodeSelector | undefined, { metadata }: V1Node): boolean {
    if (selector === undefined) return true;
    const fields = { "metadata.name": metadata?.name ?? "" };
    return selector.nodeSelectorTerms.some(
        ({ matchExpressions = [], matchFields = [] }) =>
            matchExpressions.length + matchFields.length > 0 &&
            matchExpressions.every((requirement) => isMet(requirement, metadata?.labels ?? {})) &&
            matchFields.every((requirement) => isMet(requirement, fields)),
    );
}

function untoleratedTaints({ spec }: V1Pod, node: V1Node): V1Taint[] {
    return (node.spec?.taints ?? []).filter(
        (taint) =>
            taint.effect !== "PreferNoSchedule" &&
            !taint.key.startsWith(CONDITION_TAINT_PREFIX) &&
            !(spec?.tolerations ?? []).some((toleration) => tolerates(toleration, taint)),
    );
}
