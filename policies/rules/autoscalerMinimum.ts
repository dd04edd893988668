import { autoscalerMinimum as minimumOf, isAutoscaler } from "../graph/replicas";
import { at } from "../graph/value";
import { violation } from "./finding";
import { resourceRule } from "./rule";

/**
 * A drain in a quiet hour finds only the minimum (TRAPS 31, 32). Workloads behind an Ingress have their own rule, and a
 * background worker without clients may have one replica.
 */
export const autoscalerMinimum = resourceRule({
    name: "autoscaler-minimum",
    wants: "An autoscaler keeps at least two replicas.",
    why:
        "Under low load an autoscaler scales down to its minimum. A single replica is unavailable while it is " +
        "rescheduled, and its PodDisruptionBudget blocks every drain.",
    source: {
        title: "Kubernetes: HorizontalPodAutoscaler",
        url: "https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/horizontal-pod-autoscaler-v2/",
    },
    advice: "Write minReplicas: 2 or more; Kubernetes defaults to 1.",
    level: "advisory",
    severity: "medium",
    settings: { minimum: { default: 2, minimum: 1, means: "replicas" } },
    consequence: { effect: "risk", heading: "Can scale down to one pod" },
    concerns: isAutoscaler,
    reads: ({ properties }) => at(properties, "spec", "minReplicas"),
    check: (resource, { minimum }) => {
        const least = minimumOf(resource);
        if (least === undefined || least >= minimum) return [];
        return [violation(resource, `minReplicas is ${least}`, `write ${minimum} or more`)];
    },
});
