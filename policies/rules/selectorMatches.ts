import { type GraphResource, nameOf } from "../graph/resource";
import { hidesPods, isBudget, isService, selects, selectsNothing } from "../graph/selectors";
import { at, fields, text } from "../graph/value";
import { makesPods, namespaceOf, workloadsOf } from "../graph/workloads";
import { stackRule } from "./rule";

/**
 * Kubernetes reserves these namespaces. Their static pods and add-ons come from the cluster's installer.
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
 */
const SYSTEM_NAMESPACE = /^kube-/;

/**
 * Advisory, because another stack may create the pods. Reports nothing if the stack has no pods, or has resources such
 * as charts that may create pods which are not visible.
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
    settings: {},
    concerns: (resource) => isService(resource) || isBudget(resource) || makesPods(resource) || hidesPods(resource),
    check: (resources) => {
        const workloads = workloadsOf(resources);
        if (workloads.length === 0 || resources.some(hidesPods)) return [];
        return resources
            .filter((resource) => isService(resource) || isBudget(resource))
            .filter(
                (resource) => !selectsNothing(resource) && !SYSTEM_NAMESPACE.test(text(namespaceOf(resource)) ?? ""),
            )
            .filter((resource) => workloads.every((workload) => selects(resource, workload) === "no"))
            .map((resource) => ({
                resource,
                message:
                    `${nameOf(resource)}: its selector (${selectorText(resource)}) matches no pods of this ` +
                    "stack; unless another stack creates them, use labels of a pod template in the same namespace",
            }));
    },
});

function selectorText(resource: GraphResource): string {
    const selector = at(resource.properties, "spec", "selector");
    const labels = isService(resource) ? selector : at(selector, "matchLabels");
    return fields(labels)
        .map(([key, value]) => `${key}=${typeof value === "string" ? value : "(unknown)"}`)
        .join(", ");
}
