import { isSidecarPolicy } from "../../model/containers";
import { type GraphResource, type Typed, kindOf } from "./resource";
import { UNKNOWN, type Value, at, count, isAbsent, items, text } from "./value";

/** The path of the pod template in each kind. */
const TEMPLATES: Readonly<Record<string, readonly string[]>> = {
    "kubernetes:apps/v1:Deployment": ["spec", "template"],
    "kubernetes:apps/v1:StatefulSet": ["spec", "template"],
    "kubernetes:apps/v1:DaemonSet": ["spec", "template"],
    "kubernetes:apps/v1:ReplicaSet": ["spec", "template"],
    "kubernetes:batch/v1:Job": ["spec", "template"],
    "kubernetes:batch/v1beta1:CronJob": ["spec", "jobTemplate", "spec", "template"],
    "kubernetes:batch/v1:CronJob": ["spec", "jobTemplate", "spec", "template"],
    "kubernetes:core/v1:ReplicationController": ["spec", "template"],
    "kubernetes:core/v1:Pod": [],
};
const DEPLOYMENT = "kubernetes:apps/v1:Deployment";
const STATEFUL_SET = "kubernetes:apps/v1:StatefulSet";
const DAEMON_SET = "kubernetes:apps/v1:DaemonSet";
const REPLACING = new Set(Object.keys(TEMPLATES).filter((type) => !/:(?:DaemonSet|Job|CronJob|Pod)$/.test(type)));
const TYPES_BY_KIND = new Map(Object.keys(TEMPLATES).map((type) => [kindOf({ type }), type]));
/** The prefix of the type of a custom resource that is known only as the owner of running pods. */
const OPERATED = "kubernetes:operated/v1:";

/** The label, and the topology key, of a node. */
export const HOST_NAME = "kubernetes.io/hostname";

/** The pods that a resource creates. */
export interface PodSource {
    readonly resource: GraphResource;
    readonly namespace: Value;
    readonly name: Value;
    readonly labels: Value;
    readonly annotations: Value;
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
    return templatePath(type) !== undefined;
}

/** Whether a drain evicts its pods, and it replaces them with pods that keep running. */
export function replacesPods(resource: Typed): boolean {
    return REPLACING.has(resource.type) || isOperated(resource);
}

/** Whether its object alone shows that a drain evicts a pod of it. A Helm hook, such as a chart's test, runs only for a moment. */
export function keepsPods(resource: GraphResource): boolean {
    if (kindOf(resource) === "Pod") return isAbsent(at(resource.properties, "metadata", "annotations", "helm.sh/hook"));
    return replacesPods(resource) && at(resource.properties, "spec", "replicas") !== 0;
}

/** The type of a pod's controller. @param kind followed by its API group if it is a custom kind */
export function typeOfOwner(kind: string): string {
    return TYPES_BY_KIND.get(kind) ?? `${OPERATED}${kind}`;
}

/** Whether it is a custom resource whose operator creates pods directly. */
export function isOperated({ type }: Typed): boolean {
    return type.startsWith(OPERATED);
}

function templatePath(type: string): readonly string[] | undefined {
    return isOperated({ type }) ? ["spec", "template"] : TEMPLATES[type];
}

/** The pods of a resource; undefined if it creates none. */
export function workloadOf(resource: GraphResource): PodSource | undefined {
    const place = templatePath(resource.type);
    if (place === undefined) return undefined;
    const template = at(resource.properties, ...place);
    return {
        resource,
        namespace: namespaceOf(resource),
        name: at(resource.properties, "metadata", "name"),
        labels: at(template, "metadata", "labels"),
        annotations: at(template, "metadata", "annotations"),
        podSpec: at(template, "spec"),
    };
}

/** The pods of all resources that create any. */
export function workloadsOf(resources: readonly GraphResource[]): readonly PodSource[] {
    return resources.map(workloadOf).filter((workload) => workload !== undefined);
}

/** An object's namespace, which defaults to `default`. */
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

/** What a rule reads of a workload's containers: the named fields of each, or the unknown value that hides them. */
export function containerFields(resource: GraphResource, ...keys: readonly string[]): Value {
    const podSpec = workloadOf(resource)?.podSpec;
    return ["initContainers", "containers"].map((list) => {
        const containers = at(podSpec, list);
        return containers === UNKNOWN ? UNKNOWN : items(containers).map((each) => keys.map((key) => at(each, key)));
    });
}

/** Whether a pod names the one node on which it can run. */
export function isPinned(podSpec: Value): boolean {
    return !isAbsent(at(podSpec, "nodeName") ?? at(podSpec, "nodeSelector", HOST_NAME));
}

/** The termination grace period in seconds, 30 by default; undefined while unknown. */
export function gracePeriod(podSpec: Value): number | undefined {
    return count(at(podSpec, "terminationGracePeriodSeconds"), 30);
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
