import type { LiveFacts, LiveWorkload } from "./live";
import { type GraphResource, controllerOf, kindOf } from "./resource";
import { type Fields, UNKNOWN, type Value, at, fields, isRecord, text } from "./value";
import { makesPods, namespaceOf, typeOfOwner } from "./workloads";

const POD = "kubernetes:core/v1:Pod";
/** The kinds whose absence a rule would report, or take as a reason not to report. */
const TYPES: Readonly<Record<string, string>> = {
    Service: "kubernetes:core/v1:Service",
    PodDisruptionBudget: "kubernetes:policy/v1:PodDisruptionBudget",
    HorizontalPodAutoscaler: "kubernetes:autoscaling/v2:HorizontalPodAutoscaler",
};

/** A Kubernetes object's identity in a result. */
export interface ObjectName {
    /** Empty for a Node. */
    readonly namespace: string;
    /** `Kind/name`. */
    readonly workload: string;
}

/** The identity of a resource that is a Kubernetes object. */
export function objectNameOf(resource: GraphResource): ObjectName {
    const kind = kindOf(resource);
    const namespace = kind === "Node" ? "" : (text(namespaceOf(resource)) ?? "");
    return { namespace, workload: `${kind}/${text(at(resource.properties, "metadata", "name")) ?? resource.name}` };
}

/**
 * Kubernetes objects as the rules read them. An object that a listed workload controls is represented by that workload.
 * The pods of any other controller become one workload, with their first pod as its template.
 * @param unreadKinds each becomes one resource whose values are all unknown
 */
export function resourcesOf(
    objects: readonly object[],
    live: LiveFacts | undefined,
    unreadKinds: readonly string[] = [],
): GraphResource[] {
    const all = objects.map(objectResource).filter((each) => !isFinishedPod(each));
    const listed = new Set(all.filter(makesPods).map((each) => keyOf(objectNameOf(each))));
    const livePods = (live?.workloads ?? []).flatMap(({ namespace, owner, pods }) =>
        owner.startsWith("Pod/")
            ? []
            : pods.map(({ name }) => [keyOf({ namespace, workload: `Pod/${name}` }), owner] as const),
    );
    const liveOwners = new Map(livePods);
    const ownerOf = (each: GraphResource): ObjectName | undefined => {
        const name = objectNameOf(each);
        const workload = makesPods(each) ? (liveOwners.get(keyOf(name)) ?? controllerName(each)) : undefined;
        return workload === undefined ? undefined : { ...name, workload };
    };
    const owned = all.map((resource) => ({ resource, owner: ownerOf(resource) }));
    const podsOf = Map.groupBy(
        owned.filter(({ resource, owner }) => owner && resource.type === POD),
        ({ owner }) => owner && keyOf(owner),
    );
    const states = new Map(live?.workloads.map((each) => [keyOf({ ...each, workload: each.owner }), each]));
    const own = owned.flatMap(({ resource, owner }) => {
        if (owner === undefined) return resource;
        if (resource.type !== POD) return listed.has(keyOf(owner)) ? [] : resource;
        const pods = podsOf.get(keyOf(owner)) ?? [];
        if (listed.has(keyOf(owner)) || pods[0]?.resource !== resource || owner.workload.startsWith("Node/")) return [];
        return ownerResource(owner, { replicas: pods.length, template: templateOf(pods.map((each) => each.resource)) });
    });
    const withFacts = own.flatMap((resource) => {
        const key = makesPods(resource) ? keyOf(objectNameOf(resource)) : "";
        if (live !== undefined && !states.has(key) && isIdlePod(resource)) return [];
        const podLabels = podsOf.get(key)?.map((pod) => at(pod.resource.properties, "metadata", "labels"));
        return { ...resource, live: states.get(key), podLabels };
    });
    const described = new Set(withFacts.map((each) => each.live));
    const factsOnly = [...states].flatMap(([key, state]) =>
        described.has(state) ? [] : liveResource(state, podsOf.get(key)?.[0]?.resource),
    );
    return [...withFacts, ...factsOnly, ...unreadKinds.flatMap(unreadResource)];
}

/** A workload without a pod template, which only the rules on live facts can report. @param pod gives its annotations */
export function liveResource(live: LiveWorkload, pod?: GraphResource): GraphResource {
    const template = { metadata: { annotations: at(pod?.properties, "metadata", "annotations") } };
    return { ...ownerResource({ namespace: live.namespace, workload: live.owner }, { template }), live };
}

function keyOf({ namespace, workload }: ObjectName): string {
    return `${namespace}/${workload}`;
}

function resource(type: string, name: string, properties: Value): GraphResource {
    return { urn: `${type}::${name}`, type, name, properties, protect: false, deleteBeforeReplace: false };
}

/** One Kubernetes object as a resource. */
export function objectResource(object: object): GraphResource {
    const properties = object as Value;
    const version = text(at(properties, "apiVersion")) ?? "";
    const type = `kubernetes:${version.includes("/") ? "" : "core/"}${version}:${text(at(properties, "kind"))}`;
    const name = text(at(properties, "metadata", "name")) ?? text(at(properties, "metadata", "generateName")) ?? "";
    return resource(type, name, properties);
}

function ownerResource({ namespace, workload }: ObjectName, spec: Fields): GraphResource {
    const [kind = "", name = ""] = workload.split("/");
    const type = kind === "Node" ? "kubernetes:core/v1:Node" : typeOfOwner(kind);
    return resource(type, name, { metadata: { namespace, name }, spec: type === POD ? undefined : spec });
}

function unreadResource(kind: string): GraphResource[] {
    const type = TYPES[kind];
    return type === undefined ? [] : [{ ...resource(type, kind, UNKNOWN), isUnread: true }];
}

function isFinishedPod({ type, properties }: GraphResource): boolean {
    return type === POD && ["Succeeded", "Failed"].includes(text(at(properties, "status", "phase")) ?? "");
}

/** In a cluster, a drain has nothing to evict of a pod that has no node or is terminating. */
function isIdlePod({ type, properties }: GraphResource): boolean {
    return (
        type === POD &&
        (!at(properties, "spec", "nodeName") || Boolean(at(properties, "metadata", "deletionTimestamp")))
    );
}

/** `Kind/name` of an object's controller. For the pod of a Deployment, whose ReplicaSet is named after it, that is the Deployment. */
function controllerName({ properties }: GraphResource): string | undefined {
    const controller = controllerOf(properties);
    if (!isRecord(controller)) return undefined;
    const [kind, name = "", version = ""] = ["kind", "name", "apiVersion"].map((key) => text(controller[key]));
    const hash = `-${text(at(properties, "metadata", "labels", "pod-template-hash"))}`;
    if (kind === "ReplicaSet" && name.endsWith(hash)) return `Deployment/${name.slice(0, -hash.length)}`;
    const [group = ""] = version.split("/");
    return `${kind}${group.includes(".") ? `.${group}` : ""}/${name}`;
}

/** The first pod, with only the labels that all of them have. */
function templateOf(pods: readonly GraphResource[]): Fields {
    const first = pods[0]?.properties;
    const labels = fields(at(first, "metadata", "labels")).filter(([key, value]) =>
        pods.every(({ properties }) => at(properties, "metadata", "labels", key) === value),
    );
    const metadata = { labels: Object.fromEntries(labels), annotations: at(first, "metadata", "annotations") };
    return { metadata, spec: at(first, "spec") };
}
