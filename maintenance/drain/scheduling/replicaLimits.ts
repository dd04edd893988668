import type { V1LabelSelector, V1PersistentVolume, V1Node, V1Pod } from "@kubernetes/client-node";
import { labelTest } from "../objects/labelSelector";
import { schedulingProblem, type SchedulingProblem } from "./placement";
import { controllerOf, hostPorts, isActive } from "../objects/podView";

const HOSTNAME = "kubernetes.io/hostname";
const ANTI_AFFINITY = "required podAntiAffinity";
const SPREAD = "topologySpreadConstraints without `nodeTaintsPolicy: Honor`";

/** A scheduling rule that limits how many pods of the same owner a node can have. */
interface ReplicaLimit {
    /** The rule's name, for messages. */
    readonly rule: string;
    /** The maximum number of such pods on one node. */
    readonly most: number;
    /** Selects the pods that count; if undefined, none does. */
    readonly labelSelector: V1LabelSelector | undefined;
    /** It applies only while fewer nodes than this are eligible. */
    readonly minDomains?: number;
}

/**
 * The rules that keep a pod off nodes that already have pods of its owner. It returns only rules that are certain to
 * apply during the drain: other workloads' pods may move away, and a zone may have other nodes, so such rules are
 * ignored. A spread constraint counts the drained node as empty unless it honours taints, so no other node may then
 * have more than `maxSkew` pods (kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints,
 * `nodeTaintsPolicy`).
 */
export function replicaLimits(pod: V1Pod): ReplicaLimit[] {
    const limits: ReplicaLimit[] = [];
    for (const term of pod.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []) {
        const { topologyKey, namespaces, namespaceSelector, labelSelector } = term;
        const isOwn = namespaces?.includes(pod.metadata?.namespace ?? "") ?? namespaceSelector === undefined;
        if (topologyKey === HOSTNAME && isOwn) limits.push({ rule: ANTI_AFFINITY, most: 1, labelSelector });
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

/** Pods by controller and node. */
export type Replicas = ReadonlyMap<string, readonly V1Pod[]>;

/** Indexes the pods that are neither terminating nor finished. */
export function replicasOf(pods: readonly V1Pod[]): Replicas {
    return Map.groupBy(pods.filter(isActive), (pod) => ownerNodeKey(pod, pod.spec?.nodeName));
}

/**
 * Why a pod fits no other node because of its owner's other replicas; undefined if it fits one.
 * @param volumes the PersistentVolumes of its PVCs
 */
export function replicaLimitProblem(
    pod: V1Pod,
    volumes: readonly V1PersistentVolume[],
    nodes: readonly V1Node[],
    replicas: Replicas,
): SchedulingProblem | undefined {
    const eligible = (): number => nodes.filter((node) => schedulingProblem(pod, [], [node]) === undefined).length;
    const limits = replicaLimits(pod).filter(({ minDomains }) => minDomains === undefined || eligible() < minDomains);
    const reached = ({ metadata }: V1Node) => {
        const onNode = replicas.get(ownerNodeKey(pod, metadata?.name)) ?? [];
        return limits.filter((limit) => isReached(limit, onNode));
    };
    if (
        limits.length === 0 ||
        schedulingProblem(pod, volumes, nodes, (node) => reached(node).length > 0) === undefined
    ) {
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

function ownerNodeKey(pod: V1Pod, node: string | undefined): string {
    return `${controllerOf(pod)?.uid} ${node}`;
}

function isReached({ most, labelSelector }: ReplicaLimit, replicas: readonly V1Pod[]): boolean {
    if (labelSelector === undefined || replicas.length < most) return false;
    const isSelected = labelTest(labelSelector);
    return replicas.filter(({ metadata }) => isSelected(metadata?.labels ?? {})).length >= most;
}
