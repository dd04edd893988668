import type { Resources } from "../../ports/nodes";
import type { MetadataOnly } from "./clusterReads";
import { MIRROR_ANNOTATION, type Container, type Owner, type Pod } from "./pod";
import { tolerates } from "./placement";
import { parseQuantity } from "../../../model/quantity";

/** The taint of a cordoned node. It has no value (kubernetes.io/docs/reference/labels-annotations-taints). */
export const CORDON_TAINT = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };

/** The controller of a pod or another object, if it has one. */
export function controllerOf({ metadata }: MetadataOnly): Owner | undefined {
    return metadata?.ownerReferences?.find(isController);
}

function isController({ controller }: Owner): boolean {
    return controller === true;
}

/** Whether it is a DaemonSet pod or a static pod, which a drain does not evict (TRAPS 35). */
export function belongsToNode(pod: Pod): boolean {
    return isMirror(pod) || controllerOf(pod)?.kind === "DaemonSet";
}

/** Whether it is the mirror of a static pod. */
export function isMirror(pod: Pod): boolean {
    return MIRROR_ANNOTATION in (pod.metadata?.annotations ?? {});
}

/** Whether the pod can be scheduled on a cordoned node. */
export function toleratesCordon({ spec }: Pod): boolean {
    return (spec?.tolerations ?? []).some((toleration) => tolerates(toleration, CORDON_TAINT));
}

/**
 * Whether kubelet has terminated or rejected the pod because its node was shutting down
 * (kubernetes.io/docs/concepts/cluster-administration/node-shutdown).
 */
export function isEndedByShutdown({ status }: Pod): boolean {
    return status?.phase === "Failed" && ["Terminated", "NodeShutdown"].includes(status.reason ?? "");
}

/** Whether the pod is in a terminal phase, and so holds no resources. */
export function isFinished({ status }: Pod): boolean {
    return status?.phase === "Succeeded" || status?.phase === "Failed";
}

interface WithConditions {
    readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/** Whether a pod's or a node's Ready condition is true. */
export function isReady({ status }: WithConditions): boolean {
    return status?.conditions?.some(({ type, status: value }) => type === "Ready" && value === "True") === true;
}

/**
 * The pod's PVCs as `namespace/name`, including those of generic ephemeral volumes
 * (kubernetes.io/docs/concepts/storage/ephemeral-volumes, PersistentVolumeClaim naming).
 */
export function claimsOf({ metadata, spec }: Pod): string[] {
    if (spec?.volumes === undefined) return [];
    return spec.volumes.flatMap(({ name, persistentVolumeClaim, ephemeral }) => {
        const claim = ephemeral === undefined ? persistentVolumeClaim?.claimName : `${metadata?.name}-${name}`;
        return claim === undefined ? [] : [`${metadata?.namespace}/${claim}`];
    });
}

/** The pod's PVCs without those of ephemeral volumes, which are deleted with it and recreated for its replacement. */
export function lastingClaimsOf(pod: Pod): string[] {
    if (pod.spec?.volumes === undefined) return [];
    const volumes = pod.spec.volumes.filter(({ ephemeral }) => ephemeral === undefined);
    return volumes.length === 0 ? [] : claimsOf({ ...pod, spec: { ...pod.spec, volumes } });
}

/** The host ports that a pod uses. */
export function hostPorts({ spec }: Pod): number[] {
    const taken: number[] = [];
    for (const { ports = [] } of spec?.containers ?? []) {
        for (const { hostPort, containerPort } of ports)
            if (hostPort !== undefined || spec?.hostNetwork === true) taken.push(hostPort ?? containerPort);
    }
    return taken;
}

/** Whether it counts as a ready replica: ready and not terminating. A terminating pod can still be Ready. */
export function serves(pod: Pod): boolean {
    return isReady(pod) && pod.metadata?.deletionTimestamp === undefined;
}

/**
 * A pod's effective requests, as the scheduler counts them: the sum of its containers and sidecars, or its largest init
 * container if that is more, plus the runtime's overhead (kubernetes.io/docs/concepts/workloads/pods/init-containers,
 * resource sharing). Pod-level requests replace those of the containers (KEP-2837).
 */
export function requestsOf({ spec = {} }: Pod): Resources {
    const { containers = [], initContainers, resources, overhead } = spec;
    let requests = NOTHING;
    for (const container of containers) requests = sum(requests, readResources(container.resources?.requests));
    if (initContainers !== undefined) requests = withInitContainers(requests, initContainers);
    if (resources?.requests !== undefined) requests = withPodLevelRequests(requests, resources.requests);
    return overhead === undefined ? requests : sum(requests, readResources(overhead));
}

function withInitContainers(running: Resources, initContainers: readonly Container[]): Resources {
    let sidecars = NOTHING;
    let starting = NOTHING;
    for (const container of initContainers) {
        const requests = readResources(container.resources?.requests);
        if (container.restartPolicy === "Always") sidecars = sum(sidecars, requests);
        starting = maxOf(starting, container.restartPolicy === "Always" ? sidecars : sum(sidecars, requests));
    }
    return maxOf(sum(running, sidecars), starting);
}

function withPodLevelRequests(ofContainers: Resources, podLevel: Readonly<Record<string, string>>): Resources {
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
export function graceSeconds({ spec }: Pod): number {
    return spec?.terminationGracePeriodSeconds ?? 30;
}
