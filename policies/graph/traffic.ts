import { isServingPort } from "../../model/containers";
import { type Counted, countedOf, mayScale } from "./replicas";
import { type GraphResource, type Typed, kindOf, sharedByRules, unknownIn } from "./resource";
import { isService, selectionsOf } from "./selectors";
import { UNKNOWN, type Value, at, count, hasUnknown, isAbsent, items, text } from "./value";
import {
    type Container,
    type PodSource,
    containersOf,
    hasUnknownContainers,
    namespaceOf,
    replacesPods,
    workloadsOf,
} from "./workloads";

/** The names that charts and operator SDKs give to a Service for scrapers, whatever they call its port. */
const FOR_SCRAPERS = /(?:^|-)(?:metrics(?:-service|-svc)?|exporter)$/;

/** One port of a Service that brings requests to a workload's pods. Metrics and health ports bring none. */
export interface Inlet {
    /** The container with that port. If none declares it, all of them, since any may listen on it. */
    readonly containers: readonly Container[];
    /** Clients pick a pod themselves, from DNS. */
    readonly isHeadless: boolean;
    /** Clients get a pod only while it is ready and not terminating. */
    readonly followsReadiness: boolean;
}

/** A workload, and the requests that it gets. */
export interface Served extends Counted {
    readonly inlets: readonly Inlet[];
    /** Why it may have more inlets. */
    readonly unknown: string | undefined;
}

/** The long-running workloads of a stack that are not scaled to zero, with the Service ports that reach them. */
export const servedOf = sharedByRules(carriesTraffic, withInlets);

/** Whether {@link servedOf} reads resources of this type. */
export function carriesTraffic(resource: Typed): boolean {
    return replacesPods(resource) || kindOf(resource) === "DaemonSet" || isService(resource) || mayScale(resource);
}

function withInlets(resources: readonly GraphResource[]): readonly Served[] {
    const daemons = workloadsOf(resources.filter((each) => kindOf(each) === "DaemonSet"));
    const workloads: readonly Counted[] = [
        ...countedOf(resources).filter(({ most }) => most !== 0),
        ...daemons.map((each) => ({ ...each, least: 1, most: 1, scaler: undefined })),
    ];
    const services = resources.filter(isService);
    const [selections, namespaces] = [selectionsOf(services, workloads), new Set(services.map(namespaceOf))];
    return workloads.map((workload) => {
        const { sure, maybe } = selections.selectorsOf(workload);
        const found = [...sure].flatMap((service) => inletsOf(service, workload));
        const vague = found.find((each) => "urn" in each) ?? (workload.labels === UNKNOWN ? workload.resource : maybe);
        const inlets = found.filter((each) => "containers" in each);
        const isPartial =
            !namespaces.has(workload.namespace) &&
            !isRunning(workload) &&
            containersWithPorts(workload.podSpec).length > 0;
        const elsewhere = isPartial
            ? "declares a port, but no Service of its namespace is among the objects"
            : undefined;
        return { ...workload, inlets, unknown: vague ? unknownIn(vague) : elsewhere };
    });
}

/** The containers of these inlets that lack something. Of an inlet with several, one that has it is enough. */
export function containersLacking(inlets: readonly Inlet[], has: (container: Container) => boolean): Container[] {
    const lacking = inlets.flatMap(({ containers }) => (containers.some(has) ? [] : likeliest(containers)));
    return [...new Map(lacking.map((container) => [container.name, container])).values()];
}

/** The containers that declare a port other than for metrics or health checks. */
export function containersWithPorts(podSpec: Value): readonly Container[] {
    return containersOf(podSpec).filter(({ value }) =>
        items(at(value, "ports")).some((port) => isServingPort(text(at(port, "name")))),
    );
}

/** Whether a Service brings these pods more than scrapers. A headless one needs no port if they declare one. */
export function isForClients(service: GraphResource, { podSpec }: PodSource): boolean {
    const ports = items(at(service.properties, "spec", "ports"));
    if (isForScrapers(service)) return false;
    return ports.length === 0
        ? containersWithPorts(podSpec).length > 0
        : ports.some((port) => bringsRequests(service, port));
}

/** Whether its pods listen on a port of their node. */
export function hasHostPort({ podSpec }: PodSource): boolean {
    const key = at(podSpec, "hostNetwork") === true ? "containerPort" : "hostPort";
    return containersOf(podSpec).some(({ value }) => items(at(value, "ports")).some((port) => count(at(port, key))));
}

function isForScrapers({ properties }: GraphResource): boolean {
    return FOR_SCRAPERS.test(text(at(properties, "metadata", "name")) ?? "");
}

/** A headless port for logs serves the files of one pod, as that of Airflow's workers does. */
function bringsRequests({ properties }: GraphResource, port: Value): boolean {
    const names = [text(at(port, "name")), text(at(port, "targetPort"))];
    const isForLogs = at(properties, "spec", "clusterIP") === "None" && /(?:^|-)logs?$/.test(names[0] ?? "");
    return !isForLogs && names.every(isServingPort);
}

/** A cluster lists all its Services, while a program or a file may leave them to another one. */
function isRunning({ resource }: Counted): boolean {
    return resource.live !== undefined || resource.podLabels !== undefined;
}

/** The container that most likely listens on a port that none declares. */
function likeliest(containers: readonly Container[]): readonly Container[] {
    const main = containers.filter(({ isSidecar }) => !isSidecar);
    const portless = main.filter(({ value }) => items(at(value, "ports")).length === 0);
    return [...portless, ...main, ...containers].slice(0, 1);
}

/** Each port that reaches the workload, or the resource whose unknown value leaves that open. */
function inletsOf(service: GraphResource, workload: Counted): readonly (Inlet | GraphResource)[] {
    const spec = at(service.properties, "spec");
    const isHeadless = at(spec, "clusterIP") === "None";
    // A headless Service for one stateless pod, or for one pod on each node, lists the targets of a scraper.
    const isScraped = isHeadless && workload.most === 1 && kindOf(workload.resource) !== "StatefulSet";
    if (isScraped || isForScrapers(service)) return [];
    const [ports, publishes] = [at(spec, "ports"), at(spec, "publishNotReadyAddresses")];
    if (ports === UNKNOWN || publishes === UNKNOWN) return [service];
    return items(ports).flatMap((port): readonly (Inlet | GraphResource)[] => {
        const [name, target] = [at(port, "name"), at(port, "targetPort") ?? at(port, "port")];
        if (!bringsRequests(service, port)) return [];
        if (name === UNKNOWN || target === UNKNOWN) return [service];
        const containers = listenersOn(target, workload.podSpec);
        if (containers === undefined) return [workload.resource];
        return containers.length === 0 ? [] : [{ containers, isHeadless, followsReadiness: publishes !== true }];
    });
}

/** Undefined while unknown. */
function listenersOn(target: Value, podSpec: Value): readonly Container[] | undefined {
    const containers = containersOf(podSpec);
    const isNamed = typeof target === "string" && !/^\d+$/.test(target);
    const isTarget = (port: Value): boolean =>
        isNamed
            ? at(port, "name") === target
            : !isAbsent(target) && at(port, "containerPort") === (typeof target === "string" ? Number(target) : target);
    for (const container of containers) {
        const port = items(at(container.value, "ports")).find(isTarget);
        if (port === undefined) continue;
        if (at(port, "name") === UNKNOWN) return undefined;
        return isServingPort(text(at(port, "name"))) ? [container] : [];
    }
    if (hasUnknownContainers(podSpec) || containers.some(({ value }) => hasUnknown(at(value, "ports"))))
        return undefined;
    return isNamed ? [] : containers;
}
