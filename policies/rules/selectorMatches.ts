import { type GraphResource, nameOf, unknownIn } from "../graph/resource";
import { hidesPods, isBudget, isService, partialSelectionsOf, selectsNothing } from "../graph/selectors";
import { UNKNOWN, at, fields, hasUnknown, text } from "../graph/value";
import { type PodSource, makesPods, namespaceOf, workloadsOf } from "../graph/workloads";
import { UNKNOWN_VALUES, skipIf, violation } from "./finding";
import { stackRule } from "./rule";

/**
 * Kubernetes reserves these namespaces. Their static pods and add-ons come from the cluster's installer.
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
 */
const SYSTEM_NAMESPACE = /^kube-/;
/** No application sets these on its own pod. */
const KUBERNETES_LABEL = /kubernetes\.io\/|^job-name$/;

/**
 * Advisory, because another stack may create the pods. A selector without a match is not checked if the stack has no
 * pods, or if a chart or an operator may create pods in its namespace.
 */
export const selectorMatches = stackRule({
    name: "selector-matches",
    wants: "The selector of a Service or PodDisruptionBudget matches pods in the stack.",
    why:
        "A Service without pods serves nothing, and a PodDisruptionBudget without pods protects nothing. Neither " +
        "reports an error.",
    source: {
        title: "Kubernetes: labels and selectors",
        url: "https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/",
    },
    advice: "Use labels of a pod template in the same namespace; pods of another stack are fine.",
    level: "advisory",
    severity: "medium",
    consequence: { effect: "risk", heading: "Selects no pods" },
    concerns: (resource) => isService(resource) || isBudget(resource) || makesPods(resource) || hidesPods(resource),
    check: (resources) => {
        const workloads = workloadsOf(resources);
        const selectors = resources
            .filter((resource) => (isService(resource) || isBudget(resource)) && !selectsNothing(resource))
            .filter((resource) => !SYSTEM_NAMESPACE.test(text(namespaceOf(resource)) ?? ""));
        const selections = partialSelectionsOf(selectors, workloads);
        const isRelabelled = selectByOwnLabels(selectors.filter(isService), workloads);
        const makers = new Map(resources.filter(hidesPods).map((maker) => [makerNamespace(maker), maker]));
        return selectors.flatMap((resource) => {
            const { sure, maybe } = selections.targetsOf(resource);
            const [match] = sure;
            if (match !== undefined) return [];
            const own = [
                namespaceOf(resource),
                ...["selector", "type"].map((key) => at(resource.properties, "spec", key)),
            ];
            if (maybe) return skipIf(resource, hasUnknown(own) ? UNKNOWN_VALUES : unknownIn(maybe.resource));
            if (at(resource.properties, "spec", "type") === UNKNOWN) return skipIf(resource, UNKNOWN_VALUES);
            const maker = makers.get(text(namespaceOf(resource))) ?? makers.get(undefined);
            if (maker !== undefined) return skipIf(resource, `${nameOf(maker)} may create its pods`);
            if (workloads.length === 0) return skipIf(resource, "there is no workload to compare its selector with");
            if (isRelabelled(resource))
                return skipIf(resource, "its selector has a label that the pods may set themselves");
            const fix = "unless something else creates them, use labels of a pod template in the same namespace";
            return violation(resource, `its selector (${selectorText(resource)}) matches no pods`, fix);
        });
    },
});

/** Returns a test for whether a Service selects pods but for labels that no template has, such as `vault-active`. */
function selectByOwnLabels(services: readonly GraphResource[], workloads: readonly PodSource[]) {
    const declared = new Set(workloads.flatMap(({ labels }) => fields(labels).map(([key]) => key)));
    const widened = new Map(
        services.map((service) => {
            const labels = fields(at(service.properties, "spec", "selector")).filter(
                ([key]) => declared.has(key) || KUBERNETES_LABEL.test(key),
            );
            const metadata = at(service.properties, "metadata");
            return [service, { ...service, properties: { metadata, spec: { selector: Object.fromEntries(labels) } } }];
        }),
    );
    const selections = partialSelectionsOf([...widened.values()], workloads);
    return (service: GraphResource): boolean => {
        const [match] = selections.targetsOf(widened.get(service) ?? service).sure;
        return match !== undefined;
    };
}

/** Undefined if its pods may be in any namespace. */
function makerNamespace({ properties }: GraphResource): string | undefined {
    return text(at(properties, "metadata", "namespace"));
}

function selectorText(resource: GraphResource): string {
    const selector = at(resource.properties, "spec", "selector");
    const labels = isService(resource) ? selector : at(selector, "matchLabels");
    return fields(labels)
        .map(([key, value]) => `${key}=${typeof value === "string" ? value : "(unknown)"}`)
        .join(", ");
}
