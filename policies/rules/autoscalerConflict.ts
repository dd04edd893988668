import { isAutoscaler } from "../graph/replicas";
import { type GraphResource, nameOf, type Typed } from "../graph/resource";
import { both, isEqual, refersTo } from "../graph/selectors";
import { at, isAbsent, items, text, UNKNOWN, type Value } from "../graph/value";
import { isReplicated, namespaceOf, type Workload, workloadsOf } from "../graph/workloads";
import { type Finding, stackRule } from "./rule";

const VERTICAL = /^kubernetes:autoscaling\.k8s\.io\/\w+:VerticalPodAutoscaler$/;
/** What a VerticalPodAutoscaler controls by default. */
const RESOURCES: readonly Value[] = ["cpu", "memory"];

/** A resource metric of a HorizontalPodAutoscaler. */
interface Metric {
    readonly name: Value;
    /** Undefined for the whole pod. */
    readonly container?: Value;
}

/** Advisory, because the two can be tuned to coexist. */
export const autoscalerConflict = stackRule({
    name: "autoscaler-conflict",
    wants: "A VerticalPodAutoscaler and a HorizontalPodAutoscaler do not act on the same resource of one workload.",
    why:
        "Both react to the same load. Each change of the requests shifts the utilization that decides the number of " +
        "replicas, so pods are resized, added and removed over and over.",
    source: {
        title: "Vertical Pod Autoscaler: known limitations",
        url: "https://github.com/kubernetes/autoscaler/blob/master/vertical-pod-autoscaler/docs/known-limitations.md",
    },
    advice: 'Leave that resource out of controlledResources, set updateMode: "Off", or scale on another metric.',
    level: "advisory",
    severity: "medium",
    settings: {},
    concerns: (resource) => isVertical(resource) || isAutoscaler(resource) || isReplicated(resource),
    check: (resources) => {
        const workloads = workloadsOf(resources.filter(isReplicated));
        return resources
            .filter((each) => isVertical(each) && isActive(each))
            .flatMap((vertical) =>
                resources
                    .filter((each) => isAutoscaler(each) && haveSameTarget(vertical, each))
                    .flatMap((horizontal) => conflict(vertical, horizontal, workloads)),
            );
    },
});

function isVertical({ type }: Typed): boolean {
    return VERTICAL.test(type);
}

function isActive({ properties }: GraphResource): boolean {
    return isEqual(at(properties, "spec", "updatePolicy", "updateMode"), "Off") === "no";
}

function haveSameTarget(vertical: GraphResource, horizontal: GraphResource): boolean {
    const matches = ["kind", "name"].map((key) =>
        isEqual(
            at(vertical.properties, "spec", "targetRef", key),
            at(horizontal.properties, "spec", "scaleTargetRef", key),
        ),
    );
    return matches.reduce(both, isEqual(namespaceOf(vertical), namespaceOf(horizontal))) === "yes";
}

function conflict(vertical: GraphResource, horizontal: GraphResource, workloads: readonly Workload[]): Finding[] {
    const target = at(vertical.properties, "spec", "targetRef");
    const policies = at(vertical.properties, "spec", "resourcePolicy", "containerPolicies");
    if (policies === UNKNOWN || items(policies).some((policy) => at(policy, "containerName") === UNKNOWN)) return [];
    const workload = workloads.find((each) => refersTo(target, namespaceOf(vertical), each) === "yes");
    const containers = containerNames(workload, items(policies));
    const shared = metricsOf(horizontal).filter(({ name, container }) =>
        (container === undefined ? containers : [container]).some((each) =>
            controlled(items(policies), each).includes(name),
        ),
    );
    const names = [...new Set(shared.flatMap(({ name }) => text(name) ?? []))].join(" and ");
    if (names === "") return [];
    const message =
        `${nameOf(vertical)}: sets the ${names} requests of ${text(at(target, "kind"))} ${text(at(target, "name"))}, and ` +
        `${nameOf(horizontal)} scales on ${names}; leave that out of controlledResources, or scale on another metric`;
    return [{ resource: vertical, message }];
}

/** Of a workload outside the stack, only the containers that policies name are known to exist. */
function containerNames(workload: Workload | undefined, policies: readonly Value[]): readonly Value[] {
    const declared = items(at(workload?.resource.properties, "spec", "template", "spec", "containers"));
    if (declared.length > 0) return declared.map((container) => at(container, "name"));
    const named = policies.map((policy) => at(policy, "containerName")).filter((name) => name !== "*");
    return named.length > 0 ? named : ["*"];
}

/** The resources whose requests are known to be set for a container. */
function controlled(policies: readonly Value[], container: Value): readonly Value[] {
    if (container === UNKNOWN) return [];
    const policyFor = (name: Value) => policies.find((policy) => at(policy, "containerName") === name);
    const policy = policyFor(container) ?? policyFor("*");
    if (isEqual(at(policy, "mode"), "Off") !== "no") return [];
    const resources = at(policy, "controlledResources");
    return isAbsent(resources) ? RESOURCES : items(resources);
}

/** Without metrics, as always in autoscaling/v1, Kubernetes scales on CPU. */
function metricsOf({ properties }: GraphResource): readonly Metric[] {
    const metrics = at(properties, "spec", "metrics");
    if (metrics !== UNKNOWN && items(metrics).length === 0) return [{ name: "cpu" }];
    return items(metrics).map((metric) => {
        const source = at(metric, "resource") ?? at(metric, "containerResource");
        return { name: at(source, "name"), container: at(source, "container") };
    });
}
