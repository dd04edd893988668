import type { BudgetView, EvictablePod } from "../../ports/pods";

/**
 * Groups pods whose evictions the API server would decide the same way, so that one dry run covers a group. The pods of
 * a Deployment form a group, unless their PDB allows no disruption. Every other pod is alone in its group: a pod with
 * an exhausted PDB may still be evictable if it is not ready (`unhealthyPodEvictionPolicy`), and a StatefulSet's pod
 * may be a leader.
 */
export function alikePods(pods: readonly EvictablePod[], budgets: readonly BudgetView[]): readonly EvictablePod[][] {
    const exhausted = new Set(budgets.flatMap((budget) => (budget.disruptionsAllowed > 0 ? [] : budget.pods)));
    const isLikeOthers = ({ uid, owner }: EvictablePod) => owner.startsWith("Deployment/") && !exhausted.has(uid);
    const groups = Map.groupBy(pods, (pod) => (isLikeOthers(pod) ? `${pod.namespace}/${pod.owner}` : pod.uid));
    return [...groups.values()];
}
