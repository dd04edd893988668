import type { V1LabelSelector, V1PersistentVolume } from "@kubernetes/client-node";
import { groupBy } from "../../../model/groupBy";
import { labelTest } from "./labelSelector";
import type { Node } from "./node";
import { misfit, type Misfit } from "./placement";
import type { Pod } from "./pod";
import { controllerOf, hostPorts, isFinished } from "./podView";

const HOSTNAME = "kubernetes.io/hostname";
const APART = "required podAntiAffinity";
const SPREAD = "topologySpreadConstraints without `nodeTaintsPolicy: Honor`";

/** A rule of a pod by which a node can have enough pods of the same owner. */
interface ReplicaLimit {
    /** Where it stands, for people. */
    readonly rule: string;
    /** With so many a node takes no more. */
    readonly most: number;
    /** Which of them count; none when it is left out. */
    readonly labelSelector: V1LabelSelector | undefined;
    /** It applies only while fewer nodes than this are eligible. */
    readonly minDomains?: number;
}

/**
 * What keeps a pod from nodes that have pods of its owner. Each rule is certain while the pod's own node is drained, and what is not
 * is left out: pods of others may make room, and zones may have other nodes. A spread counts the drained node as one without
 * pods, unless taints matter to it (kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints,
 * `nodeTaintsPolicy`), so that no other may have more than `maxSkew`.
 */
export function replicaLimits(pod: Pod): ReplicaLimit[] {
    const limits: ReplicaLimit[] = [];
    for (const term of pod.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []) {
        const { topologyKey, namespaces, namespaceSelector, labelSelector } = term;
        const isOwn = namespaces?.includes(pod.metadata?.namespace ?? "") ?? namespaceSelector === undefined;
        if (topologyKey === HOSTNAME && isOwn) limits.push({ rule: APART, most: 1, labelSelector });
    }
    for (const spread of pod.spec?.topologySpreadConstraints ?? []) {
        const { topologyKey, whenUnsatisfiable, nodeTaintsPolicy, maxSkew: most, labelSelector, minDomains } = spread;
        if (topologyKey !== HOSTNAME || whenUnsatisfiable !== "DoNotSchedule") continue;
        if (nodeTaintsPolicy !== "Honor") limits.push({ rule: SPREAD, most, labelSelector });
        else if (minDomains)
            limits.push({
                rule: `topologySpreadConstraints with \`minDomains: ${minDomains}\``,
                most,
                labelSelector,
                minDomains,
            });
    }
    for (const port of hostPorts(pod)) limits.push({ rule: `host port ${port}`, most: 1, labelSelector: {} });
    return limits;
}

/** Pods by what controls them and where they are. */
export type Replicas = ReadonlyMap<string, readonly Pod[]>;

/** Those that are there, and stay. */
export function replicasOf(pods: readonly Pod[]): Replicas {
    const staying = pods.filter((pod) => pod.metadata?.deletionTimestamp === undefined && !isFinished(pod));
    return groupBy(staying, (pod) => placeOf(pod, pod.spec?.nodeName));
}

/**
 * Why a pod that some other node would take could run on none of them beside the pods of its owner; undefined when it could.
 * @param volumes those of its claims
 */
export function crowded(
    pod: Pod,
    volumes: readonly V1PersistentVolume[],
    nodes: readonly Node[],
    replicas: Replicas,
): Misfit | undefined {
    const eligible = (): number => nodes.filter((node) => misfit(pod, [], [node]) === undefined).length;
    const limits = replicaLimits(pod).filter(({ minDomains }) => minDomains === undefined || eligible() < minDomains);
    const reached = ({ metadata }: Node) => {
        const there = replicas.get(placeOf(pod, metadata?.name)) ?? [];
        return limits.filter((limit) => isReached(limit, there));
    };
    if (limits.length === 0 || misfit(pod, volumes, nodes, (node) => reached(node).length > 0) === undefined) {
        return undefined;
    }
    const others = nodes.filter(({ metadata }) => metadata?.name !== pod.spec?.nodeName);
    const rules = new Set(others.flatMap(reached).map(({ rule }) => rule));
    return {
        why: `cannot be scheduled next to its other replicas (${[...rules].join(", ")}), which run on every other eligible node`,
        next: "add a worker, run fewer replicas, or relax that rule",
        isBound: true,
    };
}

function placeOf(pod: Pod, node: string | undefined): string {
    return `${controllerOf(pod)?.uid} ${node}`;
}

function isReached({ most, labelSelector }: ReplicaLimit, replicas: readonly Pod[]): boolean {
    if (labelSelector === undefined || replicas.length < most) return false;
    const isSelected = labelTest(labelSelector);
    return replicas.filter(({ metadata }) => isSelected(metadata?.labels ?? {})).length >= most;
}
