import { kindOf } from "../graph/resource";
import { hasClaims, rolloutLimit, usesRecreate } from "../graph/rollouts";
import { carriesTraffic, servedOf } from "../graph/traffic";
import { at, hasUnknown } from "../graph/value";
import { UNKNOWN_VALUES, replicasText, skipIf, violation } from "./finding";
import { stackRule } from "./rule";

/** With one replica or a PVC, Recreate says that two pods must never run at once. The rule `replicas` reports the first. */
export const rollingUpdate = stackRule({
    name: "rolling-update",
    wants: "A rollout of a Deployment behind a Service keeps a pod running.",
    why: "With the strategy Recreate, or a maxUnavailable as large as the replicas, every rollout is an outage.",
    source: {
        title: "Kubernetes: Deployment strategy",
        url: "https://kubernetes.io/docs/concepts/workloads/controllers/deployment/#strategy",
    },
    advice: "Use the strategy RollingUpdate with a smaller maxUnavailable, if two versions may run at once.",
    level: "mandatory",
    severity: "high",
    consequence: { effect: "risk", heading: "Down during every rollout" },
    concerns: carriesTraffic,
    check: (resources) =>
        servedOf(resources).flatMap((workload) => {
            const { resource, least, inlets, unknown } = workload;
            if (kindOf(resource) !== "Deployment") return [];
            const spec = at(resource.properties, "spec");
            if ((least !== undefined && least < 2) || (inlets.length === 0 && unknown === undefined)) return [];
            if (hasUnknown(at(spec, "strategy"))) return skipIf(resource, UNKNOWN_VALUES);
            const replicas = least ?? 2;
            if (!usesRecreate(spec) && (rolloutLimit(spec, "maxUnavailable", replicas) ?? 0) < replicas) return [];
            if (hasUnknown(at(workload.podSpec, "volumes"))) return skipIf(resource, UNKNOWN_VALUES);
            if (hasClaims(workload)) return [];
            if (least === undefined || inlets.length === 0) return skipIf(resource, unknown ?? UNKNOWN_VALUES);
            const cause = usesRecreate(spec) ? "the strategy Recreate stops" : "maxUnavailable lets a rollout stop";
            const fix =
                "write strategy: { type: RollingUpdate } with maxUnavailable: 25%, if two versions may run at once";
            return [violation(resource, `${cause} all ${replicasText(least)} before a new one is ready`, fix)];
        }),
});
