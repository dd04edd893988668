import { leadsToPods } from "../graph/ingress";
import { mayScale } from "../graph/replicas";
import type { GraphResource } from "../graph/resource";
import { usesRecreate } from "../graph/rollouts";
import { hidesPods } from "../graph/selectors";
import { at, hasUnknown, isAbsent } from "../graph/value";
import { replacesPods } from "../graph/workloads";
import { replicasText, skipIf } from "./finding";
import { stackRule } from "./rule";
import { ONLY_POD_MOVES, shortOfReplicas, tooFew, uncounted } from "./tooFewReplicas";

/** The fields by which a custom resource shows that its operator creates pods. */
const POD_FIELDS = ["replicas", "instances", "template", "podTemplate"];

/**
 * Zero replicas are deliberate, and so is the strategy Recreate for a worker without a Service. A workload without
 * clients gets only advice. Workloads behind an Ingress, and autoscalers, have their own rules (TRAPS 32).
 */
export const replicas = stackRule({
    name: "replicas",
    wants: "A Deployment or StatefulSet has at least two replicas.",
    why: "An eviction does not start the replacement first, so a single replica is unavailable while it is rescheduled.",
    source: { title: "kubernetes #48307", url: "https://github.com/kubernetes/kubernetes/issues/48307" },
    advice: "Write replicas: 2 or more, if the application supports several instances.",
    level: "mandatory",
    severity: "medium",
    settings: { minimum: { default: 2, minimum: 1, means: "replicas" } },
    supersedes: "single-pods",
    consequence: ONLY_POD_MOVES,
    concerns: (resource) => replacesPods(resource) || mayScale(resource) || leadsToPods(resource),
    check: (resources, { minimum }) => [
        ...shortOfReplicas(resources, minimum).flatMap(
            ({ workload, route, isShared, isSelected, hasClients, routeDoubt }) => {
                const { resource, least, scaler } = workload;
                if (least === undefined) return skipIf(resource, uncounted(workload));
                if (scaler !== undefined || route !== undefined || isShared) return [];
                const spec = at(resource.properties, "spec");
                const isRecreated = usesRecreate(spec);
                const mayBeRecreated = isRecreated || hasUnknown(at(spec, "strategy"));
                if (!isSelected && mayBeRecreated) return skipIf(resource, routeDoubt);
                const also = isRecreated ? ", and the strategy Recreate stops it for every rollout" : "";
                const found = tooFew(workload, `has ${replicasText(least)}${also}`, minimum, hasClients);
                return { ...found, isAdvice: !hasClients };
            },
        ),
        ...resources
            .filter(createsPods)
            .flatMap((each) => skipIf(each, "its operator creates pods, which no rule can see")),
    ],
});

function createsPods(resource: GraphResource): boolean {
    const fields = POD_FIELDS.map((field) => at(resource.properties, "spec", field));
    return hidesPods(resource) && !fields.every(isAbsent);
}
