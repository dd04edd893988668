import { ingressPathsTo, leadsToPods } from "../graph/ingress";
import { countedOf, mayScale, selectedBy } from "../graph/replicas";
import { nameOf } from "../graph/resource";
import { isReplicated, usesRecreate } from "../graph/workloads";
import { stackRule } from "./rule";

/** Follows each Ingress through its Service to the pods and any autoscaler. All pods of a Service count (TRAPS 32). */
export const ingressReplicas = stackRule({
    name: "ingress-replicas",
    wants: "A workload behind an Ingress has at least two replicas.",
    why: "With a single replica, every drain and every crash causes downtime for users.",
    source: { title: "kubernetes #48307", url: "https://github.com/kubernetes/kubernetes/issues/48307" },
    advice: "Write replicas: 2 or more, or an autoscaler with such a minimum.",
    level: "mandatory",
    severity: "high",
    settings: { minimum: { default: 2, minimum: 1, means: "replicas" } },
    concerns: (resource) => isReplicated(resource) || mayScale(resource) || leadsToPods(resource),
    check: (resources, { minimum }) =>
        countedOf(resources).flatMap((counted, _, stack) => {
            const { workload, least } = counted;
            if (least === undefined || least === 0 || least >= minimum || usesRecreate(workload)) return [];
            const ingress = ingressPathsTo(workload, resources).find(
                ({ service }) => (selectedBy(service, stack, counted).least ?? minimum) < minimum,
            )?.ingress;
            if (ingress === undefined) return [];
            const { resource } = workload;
            return [
                {
                    resource,
                    message:
                        `${nameOf(resource)}: ${nameOf(ingress)} routes to it, and it may have ${least} ` +
                        `replica${least === 1 ? "" : "s"}; write ${minimum} or more`,
                },
            ];
        }),
});
