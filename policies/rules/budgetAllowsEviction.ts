import { allowanceOf, allowsNoEviction, evictable } from "../graph/budgets";
import { type Counted, type Selected, countedOf, mayScale, replicaTotals } from "../graph/replicas";
import { type GraphResource, controllerOf, nameOf, unknownIn } from "../graph/resource";
import { startsReplacementFirst } from "../graph/rollouts";
import { isBudget, selectionsOf, selectsNothing } from "../graph/selectors";
import { UNKNOWN, at, hasUnknown, isAbsent, isRecord } from "../graph/value";
import { isOperated, namespaceOf, replacesPods } from "../graph/workloads";
import { type Finding, UNKNOWN_VALUES, replicasText, skipIf, violation } from "./finding";
import { stackRule } from "./rule";
import { MOVES_FIRST } from "./tooFewReplicas";

/** A finding names this many workloads at most. */
const NAMED = 3;

/** An operator that owns a PDB may relax it during a drain, so that one is left out (TRAPS 31). */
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
    supersedes: "blocking-budget",
    consequence: { effect: "blocks-drain", heading: "Blocks a drain" },
    concerns: (resource) => isBudget(resource) || replacesPods(resource) || mayScale(resource),
    check: (resources) => {
        const budgets = resources.filter(
            (each) => isBudget(each) && !selectsNothing(each) && !isRecord(controllerOf(each.properties)),
        );
        const isLive = resources.some(({ live }) => live !== undefined);
        const selections = selectionsOf(budgets, countedOf(resources));
        const copies = Map.groupBy(budgets, copyKey);
        const [totalOf, summaries] = [replicaTotals(), new Map<Selected, Map<number, Summary>>()];
        return budgets.flatMap((budget) => {
            const matches = selections.targetsOf(budget);
            const [selected, count] = [totalOf(matches), copies.get(copyKey(budget))?.length ?? 1];
            const byCount = summaries.getOrInsert(selected, new Map());
            const summary = byCount.getOrInsertComputed(count, () => summaryOf(selected, count, isLive));
            const allowance = allowanceOf(budget);
            if (allowsNoEviction(allowance)) return blocked(budget, summary, "");
            const { least } = summary;
            if (allowance.value === UNKNOWN) return skipIf(budget, UNKNOWN_VALUES);
            if (allowance.field === "maxUnavailable" || summary.isOperated) return [];
            if (least === undefined) return skipIf(budget, "the number of replicas that it selects is unknown");
            if (least === 0) {
                const isVague = hasUnknown([namespaceOf(budget), at(budget.properties, "spec")]);
                return skipIf(budget, matches.maybe && (isVague ? UNKNOWN_VALUES : unknownIn(matches.maybe.resource)));
            }
            if ((evictable(allowance, least) ?? 1) > 0) return [];
            const verb = selected.workloads.length > 1 ? "have" : "has";
            return blocked(budget, summary, ` of ${summary.names}, which ${verb} ${replicasText(least)} at least`);
        });
    },
});

/** What the rule needs of the workloads that a PDB selects. */
interface Summary {
    /** Their fewest replicas in any cluster; undefined while unknown. */
    readonly least: number | undefined;
    readonly names: string;
    readonly resources: readonly GraphResource[];
    readonly isOperated: boolean;
    /** The only workload, if it may have one pod, and a run starts the replacement of that pod first. */
    readonly surging: Counted | undefined;
    /** The pods whose eviction is refused now; undefined without a cluster. */
    readonly refused: Finding["pods"];
}

function copyKey(budget: GraphResource): string {
    return JSON.stringify([nameOf(budget), at(budget.properties, "spec")]);
}

/**
 * Among workloads with the same name, a PDB may be meant only for the largest. But if the stack has as many copies of
 * the PDB as of the workload, it also covers the smallest.
 */
function summaryOf(selected: Selected, copies: number, isLive: boolean): Summary {
    const covered = [...selected.copies.values()].filter(({ length }) => length <= copies).flat();
    const totals = [undefined, ...covered.filter(({ least }) => least !== 0)].flatMap(
        (one) => selected.least(one) ?? [],
    );
    const resources = selected.workloads.map(({ resource }) => resource);
    const more = resources.length > NAMED ? [`${resources.length - NAMED} more`] : [];
    const [only, other] = selected.workloads;
    const live = resources.flatMap((each) => each.live ?? []);
    return {
        least: totals.length === 0 ? undefined : totals.reduce((one, other) => Math.min(one, other)),
        names: [...resources.slice(0, NAMED).map(nameOf), ...more].join(" and "),
        resources,
        isOperated: resources.some(isOperated),
        surging: only?.least === 1 && !other && startsReplacementFirst(only, true) ? only : undefined,
        refused: isLive ? live.flatMap(({ pods }) => pods.filter(({ refusal }) => refusal)) : undefined,
    };
}

/** On a cluster, an autoscaler may keep more replicas than its minimum. */
function blocked(budget: GraphResource, { least, resources, surging, refused }: Summary, whose: string): Finding {
    const { field, value } = allowanceOf(budget);
    const fix = `write maxUnavailable: 1 instead${least === 1 ? ", which accepts an outage while the only pod moves" : ""}`;
    const cause = isAbsent(value) ? "has neither minAvailable nor maxUnavailable, which" : `${field} ${String(value)}`;
    // The replacement makes the old pod a spare, unless the PDB wants a fixed number of several.
    const hasSpare = value === 1 || (surging?.most === 1 && (value === 0 || typeof value === "string"));
    return violation(budget, `${cause} forbids every eviction${whose}`, fix, {
        consequence: refused?.length === 0 ? { effect: "risk", heading: "Can block a drain" } : undefined,
        explains: resources,
        handled: surging && hasSpare ? MOVES_FIRST : undefined,
        pods: refused,
    });
}
