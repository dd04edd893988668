import { type GraphResource, kindOf, nameOf, unknownIn } from "../graph/resource";
import { isBudget, selectionsOf } from "../graph/selectors";
import { UNKNOWN } from "../graph/value";
import { makesPods, workloadsOf } from "../graph/workloads";
import { UNKNOWN_VALUES, skipIf, violation } from "./finding";
import { stackRule } from "./rule";

/** A finding names this many PDBs at most. */
const NAMED = 4;

/** Background: trap 31 in docs/development/traps.md. */
export const budgetOverlap = stackRule({
    name: "budget-overlap",
    wants: "No pod is selected by two PodDisruptionBudgets.",
    why: "The API server rejects an eviction of such a pod with an error (500), so a drain never finishes.",
    source: { title: "kubernetes #75957", url: "https://github.com/kubernetes/kubernetes/issues/75957" },
    advice: "Keep one PodDisruptionBudget for each workload and make the selectors narrower.",
    level: "mandatory",
    severity: "high",
    supersedes: "blocking-budget",
    consequence: { effect: "blocks-drain", heading: "Blocks a drain" },
    concerns: (resource) => isBudget(resource) || (makesPods(resource) && kindOf(resource) !== "DaemonSet"),
    check: (resources) => {
        const workloads = workloadsOf(resources).filter(({ podSpec }) => podSpec !== undefined);
        const selections = selectionsOf(distinct(resources.filter(isBudget)), workloads);
        return workloads.flatMap((workload) => {
            const { sure, maybe } = selections.selectorsOf(workload);
            const [first, second, ...more] = Iterator.from(sure).take(NAMED);
            if (first === undefined || second === undefined)
                return skipIf(workload.resource, maybe && unknownIn(maybe));
            if (workload.namespace === UNKNOWN) return skipIf(workload.resource, UNKNOWN_VALUES);
            const others = [first, ...more].map(nameOf).join(" and ");
            const detail = `selects the pods of ${nameOf(workload.resource)}, as ${others} does`;
            const [explains, pods] = [[workload.resource], workload.resource.live?.pods];
            return violation(second, detail, "keep one PodDisruptionBudget for them", { explains, pods });
        });
    },
});

/** Sorted by name, so that every source reports the same one. PDBs with the same name are in different clusters. */
function distinct(budgets: readonly GraphResource[]): GraphResource[] {
    const byName = new Map(budgets.map((budget) => [nameOf(budget), budget]));
    return [...byName.keys()].sort().flatMap((name) => byName.get(name) ?? []);
}
