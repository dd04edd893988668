import pLimit from "p-limit";
import { alikePods } from "./alikePods";
import { ownerKey } from "../objects/awaitedOwners";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { BudgetView, EvictablePod, EvictionResult } from "../../ports/pods";
import { evictionsAreWatched } from "./evictionWatchers";

/** Concurrent dry runs. */
const PARALLEL = 4;

interface Attempt {
    readonly pod: EvictablePod;
    readonly result: EvictionResult;
}

/**
 * Finds the evictions that the API server would reject now, with dry runs. It tries one pod of each group that the
 * server treats alike, and the rest of a group only if that pod is blocked.
 */
export async function tryEvictions(
    pods: readonly EvictablePod[],
    budgets: readonly BudgetView[],
    ports: ClusterPorts,
): Promise<Pick<DisruptionFacts, "blocked" | "forbidden">> {
    const evictable = pods.filter(({ ending }) => !ending);
    const hasAdmission = evictable.length > 0 && (await evictionsAreWatched(ports.reads));
    const alike = hasAdmission ? alikeForAdmission(evictable, budgets) : alikeForBudgets(evictable, budgets);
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

/** If admission can reject evictions, one pod of each owner is tried. */
function alikeForAdmission(pods: readonly EvictablePod[], budgets: readonly BudgetView[]): EvictablePod[][] {
    const guarded = new Set(budgets.flatMap((budget) => budget.pods));
    return [
        ...alikePods(
            pods.filter(({ uid }) => guarded.has(uid)),
            budgets,
        ),
        ...Map.groupBy(
            pods.filter(({ uid }) => !guarded.has(uid)),
            ownerKey,
        ).values(),
    ];
}

/**
 * Without admission, only a PDB can block one pod of a namespace and not another: if it allows no disruption, or if two
 * PDBs select the pod (Kubernetes' pkg/registry/core/pod/storage/eviction.go).
 */
function alikeForBudgets(pods: readonly EvictablePod[], budgets: readonly BudgetView[]): EvictablePod[][] {
    const guarded = new Set<string>();
    const mayBeBlocked = new Set<string>();
    for (const { disruptionsAllowed, pods: selected } of budgets) {
        for (const uid of selected) {
            if (disruptionsAllowed <= 0 || guarded.has(uid)) mayBeBlocked.add(uid);
            guarded.add(uid);
        }
    }
    return [...Map.groupBy(pods, ({ uid, namespace }) => (mayBeBlocked.has(uid) ? uid : namespace)).values()];
}
