import { isAutoscaler, referencesOf } from "../graph/replicas";
import { type GraphResource, nameOf, type Typed } from "../graph/resource";
import { at, hasUnknown, isAbsent, items, mayBe, text, UNKNOWN, type Value } from "../graph/value";
import { isReplicated, namespaceOf, type PodSource, workloadsOf } from "../graph/workloads";
import { type Finding, UNKNOWN_VALUES, skipIf, violation } from "./finding";
import { stackRule } from "./rule";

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
    consequence: { effect: "risk", heading: "Has two autoscalers that work against each other" },
    concerns: (resource) => isVertical(resource) || isAutoscaler(resource) || isReplicated(resource),
    check: (resources) => {
        const verticals = resources.filter(isVertical);
        const horizontals = verticals.length === 0 ? [] : resources.filter(isAutoscaler);
        if (horizontals.length === 0) return [];
        const targets = referencesOf(verticals, workloadsOf(resources.filter(isReplicated)));
        const byTarget = Map.groupBy(horizontals, (each) => targetKey(each, "scaleTargetRef"));
        const conflicts = verticals.filter(isActive).flatMap((vertical) => {
            const key = targetKey(vertical, "targetRef");
            const [workload] = targets.targetsOf(vertical).sure;
            const same = key === undefined ? [] : (byTarget.get(key) ?? []);
            return same.flatMap((horizontal) => conflict(vertical, horizontal, workload));
        });
        const unknown = [...verticals, ...horizontals].filter((each) =>
            hasUnknown([namespaceOf(each), at(each.properties, "spec")]),
        );
        return [...conflicts, ...unknown.flatMap((each) => skipIf(each, UNKNOWN_VALUES))];
    },
});

function isVertical({ type }: Typed): boolean {
    return VERTICAL.test(type);
}

function isActive({ properties }: GraphResource): boolean {
    return !mayBe(at(properties, "spec", "updatePolicy", "updateMode"), "Off");
}

/** Undefined while unknown. */
function targetKey(autoscaler: GraphResource, field: string): string | undefined {
    const reference = at(autoscaler.properties, "spec", field);
    const parts = [namespaceOf(autoscaler), at(reference, "kind"), at(reference, "name")];
    return hasUnknown(parts) ? undefined : JSON.stringify(parts);
}

function conflict(vertical: GraphResource, horizontal: GraphResource, workload: PodSource | undefined): Finding[] {
    const target = at(vertical.properties, "spec", "targetRef");
    const policies = at(vertical.properties, "spec", "resourcePolicy", "containerPolicies");
    if (policies === UNKNOWN || items(policies).some((policy) => at(policy, "containerName") === UNKNOWN)) return [];
    const containers = containerNames(workload, items(policies));
    const shared = metricsOf(horizontal).filter(({ name, container }) =>
        (container === undefined ? containers : [container]).some((each) =>
            controlled(items(policies), each).includes(name),
        ),
    );
    const names = [...new Set(shared.flatMap(({ name }) => text(name) ?? []))].join(" and ");
    if (names === "") return [];
    const detail =
        `sets the ${names} requests of ${text(at(target, "kind"))} ${text(at(target, "name"))}, and ` +
        `${nameOf(horizontal)} scales on ${names}`;
    return [violation(vertical, detail, "leave that out of controlledResources, or scale on another metric")];
}

/** Of a workload outside the stack, only the containers that policies name are known to exist. */
function containerNames(workload: PodSource | undefined, policies: readonly Value[]): readonly Value[] {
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
    if (mayBe(at(policy, "mode"), "Off")) return [];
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
