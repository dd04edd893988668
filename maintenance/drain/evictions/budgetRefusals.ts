import type { V1PodDisruptionBudget } from "@kubernetes/client-node";
import { type BudgetView, type EvictablePod, settledDisruptions } from "../../ports/pods";
import type { ClusterReads } from "../../ports/clusterReads";
import type { BlockedPod } from "../../ports/disruptionFacts";
import { qualifiedName } from "../objects/podView";

/**
 * Predicts from the PDBs' status which evictions the API server would refuse, for credentials that may not ask it in a dry run
 * (kubernetes.io/docs/concepts/scheduling-eviction/api-eviction).
 */
export async function budgetRefusals(
    reads: ClusterReads,
    pods: readonly EvictablePod[],
    budgets: readonly BudgetView[],
): Promise<BlockedPod[]> {
    const [objects, all] = await Promise.all([reads.list("policy/v1/poddisruptionbudgets"), reads.list("v1/pods")]);
    const lenient = new Set(objects.filter(evictsUnready).map(qualifiedName));
    const pending = new Set(all.filter(({ status }) => status?.phase === "Pending").map((pod) => pod.metadata?.uid));
    const selections = budgets.flatMap((budget) => budget.pods.map((uid) => ({ uid, budget })));
    const selectionsOf = Map.groupBy(selections, ({ uid }) => uid);
    return pods.flatMap((pod) => {
        const selecting = (selectionsOf.get(pod.uid) ?? []).map(({ budget }) => budget);
        const [first, second] = selecting;
        if (first === undefined || pod.ending || pending.has(pod.uid)) return [];
        const budget = selecting.map(({ namespace, name }) => `${namespace}/${name}`).join(" and ");
        if (second !== undefined) return { pod, budget, reason: `PDBs ${budget} select the same pod` };
        if (settledDisruptions(first) > 0 || (!pod.serves && lenient.has(budget))) return [];
        return { pod, budget, reason: `PDB ${budget} allows no disruption` };
    });
}

function evictsUnready({ spec, status }: V1PodDisruptionBudget): boolean {
    const { currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
    return (
        spec?.unhealthyPodEvictionPolicy === "AlwaysAllow" || (desiredHealthy > 0 && currentHealthy >= desiredHealthy)
    );
}
