import { at, isAbsent } from "../graph/value";
import { containerFields, containersOf, isServiceKind, workloadOf } from "../graph/workloads";
import { violation } from "./finding";
import { resourceRule } from "./rule";

/** No CPU limit is required: it only throttles the pod, and requests already protect its neighbours. */
const WANTED = [
    ["requests", "cpu"],
    ["requests", "memory"],
    ["limits", "memory"],
] as const;

/** A drain needs requests to know what fits on other nodes (TRAPS 34). */
export const requestsAndLimits = resourceRule({
    name: "requests-and-limits",
    wants: "Every container has CPU and memory requests and a memory limit.",
    why:
        "A drain uses requests to check whether evicted pods fit on other nodes. Without a limit, one pod can " +
        "exhaust its node's memory and take other pods down.",
    source: {
        title: "Kubernetes: resource management",
        url: "https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/",
    },
    advice: "Write resources.requests.cpu, resources.requests.memory and resources.limits.memory.",
    level: "advisory",
    severity: "medium",
    consequence: { effect: "risk", heading: "Lacks requests or a memory limit" },
    concerns: isServiceKind,
    reads: (resource) => [containerFields(resource, "resources"), at(workloadOf(resource)?.podSpec, "resources")],
    check: (resource) => {
        const podSpec = workloadOf(resource)?.podSpec;
        return containersOf(podSpec).flatMap((container) => {
            // A missing request defaults to the limit, and the pod may set both for all its containers.
            const missing = WANTED.filter(([kind, name]) =>
                [container.value, podSpec].every((whose) =>
                    [kind, "limits"].every((place) => isAbsent(at(whose, "resources", place, name))),
                ),
            ).map((place) => `resources.${place.join(".")}`);
            if (missing.length === 0) return [];
            return violation(resource, `has no ${missing.join(", ")}`, "set the missing values", { container });
        });
    },
});
