import { doNotEvictMark, evictionAnnotations, isSafeToEvict } from "../graph/localState";
import { kindOf } from "../graph/resource";
import { hasUnknown } from "../graph/value";
import { keepsPods, makesPods, workloadOf } from "../graph/workloads";
import { UNKNOWN_VALUES, skipIf, violation } from "./finding";
import { resourceRule } from "./rule";

const FIX = "wait for it to finish, leave its node out, or start it again afterwards";
const MANIFEST_FIX = "run it from a controller, without a mark against eviction, or list it in `disposable`";

/** Whether a Job is running only a cluster can tell. */
export const podsLost = resourceRule({
    name: "pods-lost",
    wants: "Every pod has a controller, and may be evicted.",
    why: "Nothing recreates a pod without a controller, and `kubectl drain` ignores annotations that forbid an eviction.",
    source: {
        title: "Kubernetes: safely drain a node",
        url: "https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/",
    },
    advice: "Run the pod from a Deployment or a Job.",
    level: "mandatory",
    severity: "medium",
    consequence: { effect: "loses-work", heading: "Loses running work" },
    concerns: makesPods,
    check: (resource) => {
        if (resource.live !== undefined) {
            return resource.live.pods.flatMap((pod) =>
                (pod.lostWork.length === 0 && pod.isWorking ? ["is interrupted"] : pod.lostWork).map((detail) =>
                    violation(resource, detail, FIX, { pods: [pod] }),
                ),
            );
        }
        const annotations = workloadOf(resource)?.annotations;
        if (!keepsPods(resource)) return [];
        if (hasUnknown(evictionAnnotations(annotations))) return skipIf(resource, UNKNOWN_VALUES);
        const mark = doNotEvictMark(annotations);
        const isBare = kindOf(resource) === "Pod" && !isSafeToEvict(annotations);
        return [
            ...(mark ? [`is marked ${mark}`] : []),
            ...(isBare ? ["has no controller, so it would not be recreated"] : []),
        ].map((detail) => violation(resource, detail, MANIFEST_FIX));
    },
});
