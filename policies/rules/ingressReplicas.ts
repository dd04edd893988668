import { leadsToPods } from "../graph/ingress";
import { mayScale } from "../graph/replicas";
import { nameOf } from "../graph/resource";
import { isService } from "../graph/selectors";
import { replacesPods } from "../graph/workloads";
import { replicasText, skipIf } from "./finding";
import { stackRule } from "./rule";
import { ONLY_POD_MOVES, shortOfReplicas, tooFew, uncounted } from "./tooFewReplicas";

/** Follows each Ingress through its Service to the pods and any autoscaler. All pods of a Service count (TRAPS 32). */
export const ingressReplicas = stackRule({
    name: "ingress-replicas",
    wants: "A workload behind an Ingress or a route of the Gateway API has at least two replicas.",
    why: "With a single replica, every drain and every crash causes downtime for users.",
    source: { title: "kubernetes #48307", url: "https://github.com/kubernetes/kubernetes/issues/48307" },
    advice: "Write replicas: 2 or more, if the application supports several instances.",
    level: "mandatory",
    severity: "high",
    settings: { minimum: { default: 2, minimum: 1, means: "replicas" } },
    supersedes: "single-pods",
    consequence: ONLY_POD_MOVES,
    concerns: (resource) => replacesPods(resource) || mayScale(resource) || leadsToPods(resource),
    check: (resources, { minimum }) => {
        if (!resources.some((resource) => leadsToPods(resource) && !isService(resource))) return [];
        return shortOfReplicas(resources, minimum).flatMap(({ workload, route, hasClients, routeDoubt }) => {
            const { resource, least: fewestReplicas } = workload;
            if (fewestReplicas === undefined) return { resource, why: uncounted(workload) };
            // Without a route it passes, but it is skipped if a value that is not known yet may hide one.
            if (route === undefined) return skipIf(resource, routeDoubt);
            const detail = `${nameOf(route)} routes to it, and it may have ${replicasText(fewestReplicas)}`;
            return tooFew(workload, detail, minimum, hasClients);
        });
    },
});
