import { ingressPathsTo, leadsToPods } from "../graph/ingress";
import { mayScale, replicasOf } from "../graph/replicas";
import { nameOf } from "../graph/resource";
import { isReplicated, usesRecreate, workloadsOf } from "../graph/workloads";
import { stackRule } from "./rule";

/**
 * Skips workloads with zero replicas, which is deliberate. Workloads behind an Ingress, and autoscalers, have their own
 * rules (TRAPS 32).
 */
export const replicas = stackRule({
    name: "replicas",
    wants: "A Deployment or StatefulSet has at least two replicas.",
    why: "An eviction does not start the replacement first, so a single replica is unavailable while it is rescheduled.",
    source: { title: "kubernetes #48307", url: "https://github.com/kubernetes/kubernetes/issues/48307" },
    advice: "Write replicas: 2 or more, or an autoscaler with such a minimum.",
    level: "advisory",
    severity: "medium",
    settings: { minimum: { default: 2, minimum: 1, means: "replicas" } },
    concerns: (resource) => isReplicated(resource) || mayScale(resource) || leadsToPods(resource),
    check: (resources, { minimum }) =>
        workloadsOf(resources.filter(isReplicated)).flatMap((workload) => {
            const { least, scaler } = replicasOf(workload, resources);
            if (least === undefined || least === 0 || least >= minimum) return [];
            if (scaler !== undefined || ingressPathsTo(workload, resources).length > 0) return [];
            if (usesRecreate(workload)) return [];
            const { resource } = workload;
            return [
                {
                    resource,
                    message: `${nameOf(resource)}: has ${least} replica${least === 1 ? "" : "s"}; write ${minimum} or more`,
                },
            ];
        }),
});
