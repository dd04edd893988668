import { groupBy } from "../../../model/groupBy";
import { isServingOwner, kindToAwait } from "../../cluster/awaitedOwners";
import { ownerKey } from "../../cluster/ownerTurns";
import { boundTest, type EvictablePod } from "../../cluster/pods";
import type { DisruptionFacts } from "../../facts/disruption/disruptionFacts";
import { against, stays, type Check, type Finding } from "../check";

/**
 * Pods that leave, and whose replacements nobody waits for: the next host may take the last replica. A budget keeps it
 * from that, so pods with one are left out, and those of Jobs, which only take longer. Pods without a controller are
 * lost in any case.
 */
export const unawaitedPods: Check<DisruptionFacts> = {
    name: "unawaited-pods",
    title: "the replacement of every pod that moves is waited for",

    findings(view) {
        const kept = new Set(view.budgets.flatMap((budget) => budget.pods));
        const isBound = boundTest(view.obstacles);
        const unawaited = view.pods.filter(
            (pod) =>
                kindToAwait(pod.owner) === undefined &&
                isServingOwner(pod.owner) &&
                !(kept.has(pod.uid) || isBound(pod)) &&
                !stays(view, pod.node),
        );
        return [...groupBy(unawaited, ownerKey).values()].map(ofOneOwner);
    },
};

function ofOneOwner(pods: readonly EvictablePod[]): Finding {
    const [{ namespace = "", name = "", node = "", owner = "" } = {}, ...others] = pods;
    const more = others.length === 0 ? "" : ` and ${others.length} more`;
    const pod = `pod ${namespace}/${name} on ${node}${more}`;
    return against(
        `quorate does not wait for replacements of ${pod}, because ${owner} is of an unknown kind`,
        "a PodDisruptionBudget would make the next host wait",
    );
}
