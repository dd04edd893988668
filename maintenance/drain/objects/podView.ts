import type {
    V1Container,
    V1OwnerReference,
    V1PersistentVolume,
    V1Pod,
    V1Node,
    V1PodSpec,
} from "@kubernetes/client-node";
import { parseQuantity } from "../../../model/quantity";
import { tolerates } from "../../../model/tolerates";
import type { ClusterReads, MetadataOnly } from "../../ports/clusterReads";
import type { Resources } from "../../ports/nodes";
import type { PodIdentity } from "../../ports/pods";

/** Marks a mirror pod: the API's copy of a static pod. */
const MIRROR_ANNOTATION = "kubernetes.io/config.mirror";
/** The taint of a cordoned node. It has no value (kubernetes.io/docs/reference/labels-annotations-taints). */
export const CORDON_TAINT = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };

/** An object's name as `namespace/name`. */
export function qualifiedName({ metadata }: MetadataOnly): string {
    return `${metadata?.namespace}/${metadata?.name}`;
}

/** What distinguishes a pod from every other. */
export function identityOf({ metadata: { namespace = "", name = "", uid = "" } = {} }: V1Pod): PodIdentity {
    return { namespace, name, uid };
}

/** The controller of a pod or another object, if it has one. */
export function controllerOf({ metadata }: MetadataOnly): V1OwnerReference | undefined {
    return metadata?.ownerReferences?.find(({ controller }) => controller === true);
}

/** Whether it is a DaemonSet pod or a static pod, which a drain does not evict (TRAPS 35). */
export function belongsToNode(pod: V1Pod): boolean {
    return isMirror(pod) || controllerOf(pod)?.kind === "DaemonSet";
}

/** Whether it is the mirror of a static pod. */
export function isMirror(pod: V1Pod): boolean {
    return MIRROR_ANNOTATION in (pod.metadata?.annotations ?? {});
}

/** Whether the pod can be scheduled on a cordoned node. */
export function toleratesCordon({ spec }: V1Pod): boolean {
    return (spec?.tolerations ?? []).some((toleration) => tolerates(toleration, CORDON_TAINT));
}

/**
 * Whether kubelet has terminated or rejected the pod because its node was shutting down
 * (kubernetes.io/docs/concepts/cluster-administration/node-shutdown).
 */
export function isEndedByShutdown({ status }: V1Pod): boolean {
    return status?.phase === "Failed" && ["Terminated", "NodeShutdown"].includes(status.reason ?? "");
}

/** Whether the pod is in a terminal phase, and so holds no resources. */
export function isFinished({ status }: V1Pod): boolean {
    return status?.phase === "Succeeded" || status?.phase === "Failed";
}

/** Whether the pod has neither finished nor started to terminate. */
export function isActive(pod: V1Pod): boolean {
    return !isFinished(pod) && pod.metadata?.deletionTimestamp === undefined;
}

/** Whether a pod's or a node's Ready condition is true. */
export function isReady({ status }: V1Pod | V1Node): boolean {
    return status?.conditions?.some(({ type, status: value }) => type === "Ready" && value === "True") === true;
}

/**
 * The pod's PVCs as `namespace/name`, including those of generic ephemeral volumes
 * (kubernetes.io/docs/concepts/storage/ephemeral-volumes, PersistentVolumeClaim naming).
 */
export function claimsOf({ metadata, spec }: V1Pod): string[] {
    if (spec?.volumes === undefined) return [];
    return spec.volumes.flatMap(({ name, persistentVolumeClaim, ephemeral }) => {
        const claim = ephemeral === undefined ? persistentVolumeClaim?.claimName : `${metadata?.name}-${name}`;
        return claim === undefined ? [] : [`${metadata?.namespace}/${claim}`];
    });
}

/** The pod's PVCs without those of ephemeral volumes, which are deleted with it and recreated for its replacement. */
export function lastingClaimsOf(pod: V1Pod): string[] {
    if (pod.spec?.volumes === undefined) return [];
    const volumes = pod.spec.volumes.filter(({ ephemeral }) => ephemeral === undefined);
    return volumes.length === 0 ? [] : claimsOf({ ...pod, spec: { ...pod.spec, volumes } });
}

/** The PVC that a volume is or was bound to, as `namespace/name`. */
export function boundClaim({ spec }: V1PersistentVolume): string {
    return `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`;
}

/** The host ports that a pod uses. */
export function hostPorts({ spec }: V1Pod): number[] {
    const taken: number[] = [];
    for (const { ports = [] } of spec?.containers ?? []) {
        for (const { hostPort, containerPort } of ports)
            if (hostPort !== undefined || spec?.hostNetwork === true) taken.push(hostPort ?? containerPort);
    }
    return taken;
}

/** Whether it counts as a ready replica: ready and not terminating. A terminating pod can still be Ready. */
export function serves(pod: V1Pod): boolean {
    return isReady(pod) && pod.metadata?.deletionTimestamp === undefined;
}

/**
 * A pod's effective requests, as the scheduler counts them: the sum of its containers and sidecars, or its largest init
 * container if that is more, plus the runtime's overhead (kubernetes.io/docs/concepts/workloads/pods/init-containers,
 * resource sharing). Pod-level requests replace those of the containers (KEP-2837).
 */
export function requestsOf({ spec }: V1Pod): Resources {
    return effectiveResources(spec, "requests");
}

type Bound = "requests" | "limits";

/** A pod's requests as in {@link requestsOf}, or its limits, which are summed in the same way. */
export function effectiveResources(spec: V1PodSpec | undefined, bound: Bound): Resources {
    const { containers = [], initContainers, resources, overhead } = spec ?? {};
    let amounts = NOTHING;
    for (const container of containers) amounts = sum(amounts, readResources(container.resources?.[bound]));
    if (initContainers !== undefined) amounts = withInitContainers(amounts, initContainers, bound);
    if (resources?.[bound] !== undefined) amounts = withPodLevel(amounts, resources[bound]);
    return overhead === undefined ? amounts : sum(amounts, readResources(overhead));
}

function withInitContainers(running: Resources, initContainers: readonly V1Container[], bound: Bound): Resources {
    let sidecars = NOTHING;
    let starting = NOTHING;
    for (const container of initContainers) {
        const amounts = readResources(container.resources?.[bound]);
        if (container.restartPolicy === "Always") sidecars = sum(sidecars, amounts);
        starting = maxOf(starting, container.restartPolicy === "Always" ? sidecars : sum(sidecars, amounts));
    }
    return maxOf(sum(running, sidecars), starting);
}

function withPodLevel(ofContainers: Resources, podLevel: Readonly<Record<string, string>>): Resources {
    const whole = readResources(podLevel);
    return {
        ...ofContainers,
        cpu: podLevel["cpu"] === undefined ? ofContainers.cpu : whole.cpu,
        memory: podLevel["memory"] === undefined ? ofContainers.memory : whole.memory,
    };
}

/** Adds resources up. */
export function sum(one: Resources, other: Resources): Resources {
    return combine(one, other, (a, b) => a + b);
}

/** Parses `requests`, `allocatable` or `overhead`, into CPU in millicores and memory in bytes. */
export function readResources(list: Readonly<Record<string, string>> | undefined): Resources {
    if (list === undefined) return NOTHING;
    const extended = Object.entries(list)
        .filter(([name, amount]) => (name.includes("/") || name.startsWith("hugepages-")) && amount !== "0")
        .map(([name, amount]) => [name, parseQuantity(amount)] as const);
    return {
        ...(extended.length > 0 && { extended: Object.fromEntries(extended) }),
        cpu: Math.round(parseQuantity(list["cpu"] ?? "0") * 1000),
        memory: Math.round(parseQuantity(list["memory"] ?? "0")),
    };
}

/** No resources at all. */
export const NOTHING: Resources = { cpu: 0, memory: 0 };

function maxOf(one: Resources, other: Resources): Resources {
    return combine(one, other, Math.max);
}

function combine(one: Resources, other: Resources, of: (a: number, b: number) => number): Resources {
    const basic = { cpu: of(one.cpu, other.cpu), memory: of(one.memory, other.memory) };
    if (one.extended === undefined && other.extended === undefined) return basic;
    const extended = { ...one.extended };
    for (const [name, amount] of Object.entries(other.extended ?? {})) extended[name] = of(extended[name] ?? 0, amount);
    return { ...basic, extended };
}

/** How long the pod's containers have between SIGTERM and SIGKILL. */
export function graceSeconds({ spec }: V1Pod): number {
    return spec?.terminationGracePeriodSeconds ?? 30;
}

/** Marks the pods of the network check. Its value identifies the node that is verified. */
export const PROBE_LABEL = "quorate.dev/network-probe";

/** Whether the network check has created the pod. It is not a workload. */
export function isProbePod({ metadata }: V1Pod): boolean {
    return metadata?.labels?.[PROBE_LABEL] !== undefined;
}

/** All pods on these nodes except probe pods, by one request. */
export async function podsOnNodes(reads: ClusterReads, nodes: readonly string[]): Promise<readonly V1Pod[]> {
    const [only, ...others] = nodes;
    if (only === undefined) return [];
    if (others.length === 0) return (await reads.list("v1/pods", { node: only })).filter((pod) => !isProbePod(pod));
    const wanted = new Set(nodes);
    return (await reads.list("v1/pods")).filter((pod) => wanted.has(pod.spec?.nodeName ?? "") && !isProbePod(pod));
}
