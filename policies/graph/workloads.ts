import { isServingPort, isSidecarPolicy } from "../../model/containers";
import { type GraphResource, type Typed, nameOf } from "./resource";
import { UNKNOWN, type Value, at, count, isAbsent, items, text } from "./value";

/** The path of the pod template in each kind. */
const TEMPLATES: Readonly<Record<string, readonly string[]>> = {
    "kubernetes:apps/v1:Deployment": ["spec", "template"],
    "kubernetes:apps/v1:StatefulSet": ["spec", "template"],
    "kubernetes:apps/v1:DaemonSet": ["spec", "template"],
    "kubernetes:apps/v1:ReplicaSet": ["spec", "template"],
    "kubernetes:batch/v1:Job": ["spec", "template"],
    "kubernetes:batch/v1:CronJob": ["spec", "jobTemplate", "spec", "template"],
    "kubernetes:core/v1:ReplicationController": ["spec", "template"],
    "kubernetes:core/v1:Pod": [],
};
const DEPLOYMENT = "kubernetes:apps/v1:Deployment";
const STATEFUL_SET = "kubernetes:apps/v1:StatefulSet";
const DAEMON_SET = "kubernetes:apps/v1:DaemonSet";

/** The pods that a resource creates. */
export interface Workload {
    readonly resource: GraphResource;
    readonly namespace: Value;
    readonly name: Value;
    readonly labels: Value;
    readonly podSpec: Value;
}

/** A container and its name in findings. */
export interface Container {
    readonly name: string;
    readonly value: Value;
    /** Whether it is a native sidecar, which starts before the main containers and stops after them (KEP-753). */
    readonly isSidecar: boolean;
}

/** Whether it runs long-lived pods: a Deployment, StatefulSet or DaemonSet. */
export function isServiceKind({ type }: Typed): boolean {
    return type === DEPLOYMENT || type === STATEFUL_SET || type === DAEMON_SET;
}

/** Whether it has replicas that a drain moves. */
export function isReplicated({ type }: Typed): boolean {
    return type === DEPLOYMENT || type === STATEFUL_SET;
}

/** Whether it creates pods. */
export function makesPods({ type }: Typed): boolean {
    return type in TEMPLATES;
}

/** The pods of a resource; undefined if it creates none. */
export function workloadOf(resource: GraphResource): Workload | undefined {
    const place = TEMPLATES[resource.type];
    if (place === undefined) return undefined;
    const template = at(resource.properties, ...place);
    return {
        resource,
        namespace: namespaceOf(resource),
        name: at(resource.properties, "metadata", "name"),
        labels: at(template, "metadata", "labels"),
        podSpec: at(template, "spec"),
    };
}

/** The pods of all resources that create any. */
export function workloadsOf(resources: readonly GraphResource[]): readonly Workload[] {
    return resources.map(workloadOf).filter((workload) => workload !== undefined);
}

export function namespaceOf(resource: GraphResource): Value {
    const namespace = at(resource.properties, "metadata", "namespace");
    return isAbsent(namespace) || namespace === "" ? "default" : namespace;
}

/** The containers that run as long as the pod, sidecars included. */
export function containersOf(podSpec: Value): readonly Container[] {
    return [...named(podSpec, "initContainers").filter(({ isSidecar }) => isSidecar), ...named(podSpec, "containers")];
}

/** Whether the pod may have containers that {@link containersOf} does not list. */
export function hasUnknownContainers(podSpec: Value): boolean {
    const containers = at(podSpec, "containers");
    return containers === UNKNOWN || items(containers).includes(UNKNOWN);
}

/** All containers, including init containers. */
export function allContainersOf(podSpec: Value): readonly Container[] {
    return [...named(podSpec, "initContainers"), ...named(podSpec, "containers")];
}

/**
 * The containers that declare a port, and so have clients that would notice them stop. Metrics ports do not count,
 * because scrapers retry, and neither does a port whose name is unknown.
 */
export function servingContainers(podSpec: Value): readonly Container[] {
    return containersOf(podSpec).filter(({ value }) =>
        items(at(value, "ports"))
            .map((port) => at(port, "name"))
            .some((name) => name !== UNKNOWN && isServingPort(text(name))),
    );
}

/** The strategy Recreate declares that two pods must never run at once. Also true while the strategy is unknown. */
export function usesRecreate({ resource }: Workload): boolean {
    const strategy = at(resource.properties, "spec", "strategy", "type");
    return strategy === "Recreate" || strategy === UNKNOWN;
}

/** A container's name in findings. */
export function containerName({ resource }: Workload, { name }: Container): string {
    return `${nameOf(resource)}, container ${name}`;
}

/** The termination grace period in seconds, 30 by default; undefined while unknown. */
export function gracePeriod(podSpec: Value): number | undefined {
    return count(at(podSpec, "terminationGracePeriodSeconds"), 30);
}

/**
 * The length of a container's preStop hook in seconds, from the `sleep` action or a `sleep` command. Undefined if there
 * is no hook, or its length cannot be determined.
 */
export function preStopSeconds({ value }: Container): number | undefined {
    const preStop = at(value, "lifecycle", "preStop");
    const slept = count(at(preStop, "sleep", "seconds"));
    if (slept !== undefined) return slept;
    const command = items(at(preStop, "exec", "command")).map((word) => text(word) ?? "");
    const seconds = /(?:^|[\s/;&])sleep\s+(\d+(?:\.\d+)?)\s*s?(?:$|[\s;&])/.exec(command.join(" "))?.[1];
    return seconds === undefined ? undefined : Number(seconds);
}

function named(podSpec: Value, key: string): readonly Container[] {
    return items(at(podSpec, key))
        .filter((value) => value !== UNKNOWN)
        .map((value, index) => ({
            name: text(at(value, "name")) ?? `${key}[${index}]`,
            value,
            isSidecar: key === "initContainers" && isSidecarPolicy(at(value, "restartPolicy")),
        }));
}
