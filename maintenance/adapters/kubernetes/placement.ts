import type {
    V1NodeSelector,
    V1NodeSelectorRequirement,
    V1PersistentVolume,
    V1Toleration,
} from "@kubernetes/client-node";
import type { PodObstacle } from "../../cluster/pods";
import type { Node, Taint } from "./node";
import type { Pod } from "./pod";

/** What keeps a pod's replacement from every other node, as the scheduler would judge it, and what to do. */
export type Misfit = Pick<PodObstacle, "why" | "next" | "isBound" | "hasLocalData">;

/** Of node conditions, which come and go. */
const PASSING_TAINTS = "node.kubernetes.io/";

const DOWN_TAINTS = ["not-ready", "unreachable", "out-of-service"].map((name) => `${PASSING_TAINTS}${name}`);

/** Whether a node is neither cordoned nor down. */
export function isSchedulable({ spec }: Node): boolean {
    return spec?.unschedulable !== true && !spec?.taints?.some(({ key }) => DOWN_TAINTS.includes(key));
}

/**
 * Why a pod could run on none of these nodes but its own, by its volumes, its node selector and affinity, and their taints;
 * undefined when it could on one. Pods' affinities to each other, and room, are not judged.
 * @param volumes those of its claims
 * @param isClosed tells more nodes that are out of the question
 */
export function misfit(
    pod: Pod,
    volumes: readonly V1PersistentVolume[],
    nodes: readonly Node[],
    isClosed: (node: Node) => boolean = () => false,
): Misfit | undefined {
    const isOther = (node: Node) => node.metadata?.name !== pod.spec?.nodeName && !isClosed(node);
    const isOpen = (node: Node) =>
        isOther(node) &&
        volumes.every(({ spec }) => selectsNode(spec?.nodeAffinity?.required, node)) &&
        isChosen(pod, node) &&
        taintsAgainst(pod, node).length === 0;
    if (nodes.some(isOpen)) return undefined;
    const others = nodes.filter(isOther);
    const reached = volumes.map(({ metadata, spec }) => ({
        name: metadata?.name ?? "",
        nodes: others.filter((node) => selectsNode(spec?.nodeAffinity?.required, node)),
    }));
    const bound = reached.find(({ nodes }) => nodes.length === 0);
    if (bound !== undefined) {
        return {
            why: `has the volume ${bound.name}, which no other node can reach`,
            next: "move its data to another node",
            isBound: true,
            hasLocalData: true,
        };
    }
    const withVolumes = others.filter((node) => reached.every(({ nodes }) => nodes.includes(node)));
    const chosen = withVolumes.filter((node) => isChosen(pod, node));
    if (chosen.length === 0) {
        return {
            why: "may run on no other node by its node selector or affinity",
            next: "add those labels to another node, or relax the selector or affinity",
            isBound: true,
        };
    }
    const taints = new Set(
        chosen.flatMap((node) => taintsAgainst(pod, node)).map(({ key, effect }) => `${key}:${effect}`),
    );
    return {
        why: `does not tolerate the taints of the other nodes (${[...taints].join(", ")})`,
        next: "add a worker, or tolerations",
        // If it tolerates no other node at all, the cluster lacks capacity.
        ...(others.some((node) => taintsAgainst(pod, node).length === 0) && { isBound: true }),
    };
}

function isChosen({ spec }: Pod, node: Node): boolean {
    const labels = node.metadata?.labels ?? {};
    return (
        Object.entries(spec?.nodeSelector ?? {}).every(([key, value]) => labels[key] === value) &&
        selectsNode(spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution, node)
    );
}

/** Terms are alternatives; one without any requirement selects nothing (core/v1, NodeSelectorTerm). */
function selectsNode(selector: V1NodeSelector | undefined, { metadata }: Node): boolean {
    if (selector === undefined) return true;
    const fields = { "metadata.name": metadata?.name ?? "" };
    return selector.nodeSelectorTerms.some(
        ({ matchExpressions = [], matchFields = [] }) =>
            matchExpressions.length + matchFields.length > 0 &&
            matchExpressions.every((requirement) => isMet(requirement, metadata?.labels ?? {})) &&
            matchFields.every((requirement) => isMet(requirement, fields)),
    );
}

function isMet(
    { key, operator, values = [] }: V1NodeSelectorRequirement,
    labels: Readonly<Record<string, string>>,
): boolean {
    const value = labels[key];
    const [bound = ""] = values;
    return {
        In: value !== undefined && values.includes(value),
        NotIn: value === undefined || !values.includes(value),
        Exists: value !== undefined,
        DoesNotExist: value === undefined,
        Gt: value !== undefined && Number(value) > Number(bound),
        Lt: value !== undefined && Number(value) < Number(bound),
    }[operator as "In"];
}

function taintsAgainst({ spec }: Pod, node: Node): Taint[] {
    return (node.spec?.taints ?? []).filter(
        (taint) =>
            taint.effect !== "PreferNoSchedule" &&
            !taint.key.startsWith(PASSING_TAINTS) &&
            !(spec?.tolerations ?? []).some((toleration) => tolerates(toleration, taint)),
    );
}

/** Whether a toleration covers a taint: an empty key or effect stands for all of them. */
export function tolerates(
    { key = "", operator = "Equal", value = "", effect = "" }: V1Toleration,
    taint: Taint,
): boolean {
    return (
        ["", taint.key].includes(key) &&
        ["", taint.effect].includes(effect) &&
        (operator === "Exists" || (operator === "Equal" && value === (taint.value ?? "")))
    );
}
