import { ownerKey } from "../objects/podOwners";
import { type BudgetView, type EvictablePod, settledDisruptions } from "../../ports/pods";

interface PodsAndBudgets {
    readonly pods: readonly EvictablePod[];
    readonly budgets: readonly BudgetView[];
}

/** By UID, the PDB of each primary: a pod with a volume and a PDB of its own that allows no disruption. */
export function primaryBudgets({ pods, budgets }: PodsAndBudgets): Record<string, string> {
    const stateful = new Set(pods.filter(({ storage }) => storage).map(({ uid }) => uid));
    return Object.fromEntries(
        budgets
            .filter((budget) => settledDisruptions(budget) === 0 && budget.pods.length === 1)
            .flatMap(({ name, pods: [uid = ""] }) => (stateful.has(uid) ? [[uid, name]] : [])),
    );
}

/**
 * Compares hosts by their number of primaries that could move to another host of the run. Each switchover pauses writes, and a
 * primary whose host goes last switches over only once.
 */
export function primariesLast(facts: PodsAndBudgets): (a: string | undefined, b: string | undefined) => number {
    const primaries = primaryBudgets(facts);
    const siblings = Map.groupBy(facts.pods, ownerKey);
    const movable = facts.pods.filter(
        (pod) => pod.uid in primaries && siblings.get(ownerKey(pod))?.some(({ node }) => node !== pod.node),
    );
    const byNode = Map.groupBy(movable, ({ node }) => node);
    return (a = "", b = "") => (byNode.get(a)?.length ?? 0) - (byNode.get(b)?.length ?? 0);
}
