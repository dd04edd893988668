import { groupBy } from "../../../model/groupBy";
import { isServingOwner, kindToAwait } from "../../cluster/awaitedOwners";
import { ownerKey } from "../../cluster/evictionQueues";
import { boundTest, type EvictablePod } from "../../cluster/pods";
import type { DisruptionFacts } from "../../facts/disruption/disruptionFacts";
import { blocker, staysUp, type Check, type Finding } from "../check";

/**
 * Warns about evicted pods whose replacements quorate cannot wait for, so that draining the next host may evict the
 * last replica. It skips pods with a PDB, which prevents that; pods of Jobs, which only take longer; and bare pods,
 * which are lost in any case.
 */
export const unawaitedPods: Check<DisruptionFacts> = {
    name: "unawaited-pods",
    title: "the replacement of every pod that moves is waited for",

    findings(view) {
        const protectedByPdb = new Set(view.budgets.flatMap((budget) => budget.pods));
        const isBound = boundTest(view.obstacles);
        const unawaited = view.pods.filter(
            (pod) =>
                kindToAwait(pod.owner) === undefined &&
                isServingOwner(pod.owner) &&
                !(protectedByPdb.has(pod.uid) || isBound(pod)) &&
                !staysUp(view, pod.node),
        );
        return [...groupBy(unawaited, ownerKey).values()].map(ownerFinding);
    },
};

function ownerFinding(pods: readonly EvictablePod[]): Finding {
    const [{ namespace = "", name = "", node = "", owner = "" } = {}, ...others] = pods;
    const more = others.length === 0 ? "" : ` and ${others.length} more`;
    const pod = `pod ${namespace}/${name} on ${node}${more}`;
    return blocker(
        `quorate does not wait for replacements of ${pod}, because ${owner} is of an unknown kind`,
        "a PodDisruptionBudget would make the next host wait",
    );
}
