import { isDeepStrictEqual } from "node:util";
import { allowanceOf, evictable, allowsNoEviction } from "../graph/budgets";
import { type GraphResource, nameOf } from "../graph/resource";
import { type WorkloadReplicas, type SelectedWorkloads, countedOf, mayScale, selectedBy } from "../graph/replicas";
import { isBudget, selects } from "../graph/selectors";
import { at } from "../graph/value";
import { isReplicated } from "../graph/workloads";
import { type Finding, stackRule } from "./rule";

/** Background: trap 31 in docs/development/traps.md. */
export const budgetAllowsEviction = stackRule({
    name: "budget-allows-eviction",
    wants: "A PodDisruptionBudget allows at least one eviction.",
    why:
        "A PodDisruptionBudget that requires all replicas blocks every drain indefinitely; the usual workaround " +
        "is to force-delete pods.",
    source: {
        title: "Kubernetes: specifying a disruption budget",
        url: "https://kubernetes.io/docs/tasks/run-application/configure-pdb/",
    },
    advice: "Write maxUnavailable: 1, or a minAvailable below the minimum number of replicas.",
    level: "mandatory",
    severity: "high",
    settings: {},
    concerns: (resource) => isBudget(resource) || isReplicated(resource) || mayScale(resource),
    check: (resources) => {
        const stack = countedOf(resources);
        const budgets = resources.filter(isBudget);
        return budgets.flatMap((budget) => blocked(budget, fewestUnder(budget, budgets, stack)));
    },
});

/**
 * Among workloads with the same name, a PDB may be meant only for the largest. But if the stack has as many copies of
 * the PDB as of the workload, it also covers the smallest.
 */
function fewestUnder(
    budget: GraphResource,
    budgets: readonly GraphResource[],
    stack: readonly WorkloadReplicas[],
): SelectedWorkloads {
    const spec = at(budget.properties, "spec");
    const name = nameOf(budget);
    const copies = budgets.filter(
        (other) => nameOf(other) === name && isDeepStrictEqual(at(other.properties, "spec"), spec),
    );
    const taken = stack.filter(({ workload }) => selects(budget, workload) !== "no");
    return taken
        .filter((one) => one.least !== 0 && taken.filter((other) => other.name === one.name).length <= copies.length)
        .map((here) => selectedBy(budget, taken, here))
        .reduce(
            (fewest, one) => ((one.least ?? Infinity) < (fewest.least ?? Infinity) ? one : fewest),
            selectedBy(budget, taken),
        );
}

function blocked(budget: GraphResource, { workloads, least }: SelectedWorkloads): readonly Finding[] {
    const allowance = allowanceOf(budget);
    const setting = `${nameOf(budget)}: ${allowance.field} ${String(allowance.value)}`;
    if (allowsNoEviction(allowance)) {
        return [{ resource: budget, message: `${setting} forbids every eviction; write maxUnavailable: 1` }];
    }
    if (least === undefined || least === 0) return [];
    const spare = evictable(allowance, least);
    if (spare === undefined || spare > 0) return [];
    const names = workloads.map(({ resource }) => nameOf(resource)).join(" and ");
    const replicas = `${workloads.length > 1 ? "have" : "has"} ${least} replica${least === 1 ? "" : "s"}`;
    const remedy =
        least > 1
            ? `write maxUnavailable: 1`
            : "add replicas, or remove the PodDisruptionBudget: one pod must be evictable";
    const message = `${setting} forbids every eviction of ${names}, which ${replicas} at least; ${remedy}`;
    return [{ resource: budget, message }];
}
