import pLimit from "p-limit";
import { groupBy } from "../../../model/groupBy";
import { alikePods } from "../../cluster/alikePods";
import { ownerKey } from "../../cluster/ownerTurns";
import type { BlockedPod } from "./disruptionFacts";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import type { BudgetView, EvictablePod, EvictionResult } from "../../cluster/pods";

/** Dry runs under way at once. */
const PARALLEL = 4;

interface Attempt {
    readonly pod: EvictablePod;
    readonly result: EvictionResult;
}

interface Tried {
    readonly blocked: readonly BlockedPod[];
    /** Why these credentials may evict nothing; empty when they may. */
    readonly forbidden: string;
}

/**
 * Lets the API server say which evictions it would refuse now. One pod stands for those that are judged alike; what is
 * refused to it is asked for each that it stands for.
 */
export async function tryEvictions(
    pods: readonly EvictablePod[],
    budgets: readonly BudgetView[],
    ports: ClusterPorts,
): Promise<Tried> {
    const staying = pods.filter(({ ending }) => !ending);
    const isWatched = staying.length > 0 && (await ports.pods.evictionsAreWatched());
    const alike = isWatched ? alikeForAdmission(staying, budgets) : alikeForBudgets(staying, budgets);
    const limit = pLimit(PARALLEL);
    const tryOne = (pod: EvictablePod) =>
        limit(async () => ({ pod, result: await ports.pods.evict(pod, { dryRun: true }) }));
    const tryGroup = async ([first, ...others]: readonly EvictablePod[]): Promise<Attempt[]> => {
        if (first === undefined) return [];
        const found = await tryOne(first);
        if (found.result.kind === "blocked") return [found, ...(await Promise.all(others.map(tryOne)))];
        return found.result.kind === "gone" ? tryGroup(others) : [found];
    };
    const results = (await Promise.all(alike.map(tryGroup))).flat();
    return {
        blocked: results.flatMap(({ pod, result }) =>
            result.kind === "blocked" ? [{ pod, budget: result.budget, reason: result.reason }] : [],
        ),
        forbidden: results.flatMap(({ result }) => (result.kind === "forbidden" ? [result.reason] : []))[0] ?? "",
    };
}

/** Where admission has a say in evictions, one of each owner is tried. */
function alikeForAdmission(pods: readonly EvictablePod[], budgets: readonly BudgetView[]): EvictablePod[][] {
    const guarded = new Set(budgets.flatMap((budget) => budget.pods));
    return [
        ...alikePods(
            pods.filter(({ uid }) => guarded.has(uid)),
            budgets,
        ),
        ...groupBy(
            pods.filter(({ uid }) => !guarded.has(uid)),
            ownerKey,
        ).values(),
    ];
}

/**
 * Elsewhere only budgets refuse one pod and not another of its namespace: one that has nothing to give, or two that both
 * select the pod (kubernetes' pkg/registry/core/pod/storage/eviction.go).
 */
function alikeForBudgets(pods: readonly EvictablePod[], budgets: readonly BudgetView[]): EvictablePod[][] {
    const guarded = new Set<string>();
    const doubtful = new Set<string>();
    for (const { disruptionsAllowed, pods: selected } of budgets) {
        for (const uid of selected) {
            if (disruptionsAllowed <= 0 || guarded.has(uid)) doubtful.add(uid);
            guarded.add(uid);
        }
    }
    return [...groupBy(pods, ({ uid, namespace }) => (doubtful.has(uid) ? uid : namespace)).values()];
}
