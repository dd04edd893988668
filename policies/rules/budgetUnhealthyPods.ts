import { isBudget } from "../graph/selectors";
import { UNKNOWN, at, text } from "../graph/value";
import { violation } from "./finding";
import { resourceRule } from "./rule";

const PATH = ["spec", "unhealthyPodEvictionPolicy"];

/** The remediation is safe: it only allows evicting pods that serve nothing (TRAPS 31). */
export const budgetUnhealthyPods = resourceRule({
    name: "budget-unhealthy-pods",
    wants: "A PodDisruptionBudget allows eviction of pods that are not ready.",
    why: "Otherwise one broken replica, which serves nothing, blocks the drain of its node.",
    source: { title: "kubernetes #72320", url: "https://github.com/kubernetes/kubernetes/issues/72320" },
    advice: "Write unhealthyPodEvictionPolicy: AlwaysAllow; or set the rule to remediate.",
    level: "advisory",
    severity: "medium",
    consequence: { effect: "risk", heading: "Blocks a drain while a pod is broken" },
    concerns: isBudget,
    reads: ({ properties }) => at(properties, ...PATH),
    check: (resource) => {
        const policy = at(resource.properties, ...PATH);
        if (policy === UNKNOWN || policy === "AlwaysAllow") return [];
        return [violation(resource, `unhealthyPodEvictionPolicy is ${text(policy) ?? "not set"}`, "write AlwaysAllow")];
    },
    remedy: (properties) => {
        const policy = at(properties, ...PATH);
        return policy === UNKNOWN || policy === "AlwaysAllow" ? [] : [{ path: PATH, value: "AlwaysAllow" }];
    },
});
