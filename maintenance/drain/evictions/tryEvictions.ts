import type { V1RuleWithOperations } from "@kubernetes/client-node";
import pLimit from "p-limit";
import { orUndefined } from "../../ports/apiErrors";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { ClusterReads } from "../../ports/clusterReads";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import type { BudgetView, EvictablePod, EvictionResult } from "../../ports/pods";
import { ownerKey } from "../objects/podOwners";

/** Concurrent dry runs. */
const PARALLEL = 4;

const GROUP = "admissionregistration.k8s.io/v1";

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
        forbidden: results.flatMap(({ result }) => (result.kind === "forbidden" ? [result.reason] : []))[0],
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

/**
 * Whether an admission webhook or policy matches evictions. Only then can an eviction be rejected for a reason that the
 * API objects do not show.
 */
export async function evictionsAreWatched(reads: ClusterReads): Promise<boolean> {
    const [validating, mutating, policies] = await Promise.all([
        reads.list(`${GROUP}/validatingwebhookconfigurations`),
        reads.list(`${GROUP}/mutatingwebhookconfigurations`),
        // Since Kubernetes 1.30.
        orUndefined(reads.list(`${GROUP}/validatingadmissionpolicies`)),
    ]);
    const hooks = [...validating, ...mutating].flatMap(({ webhooks = [] }) => webhooks);
    const rules = [
        ...hooks.flatMap((hook) => hook.rules ?? []),
        ...(policies ?? []).flatMap(({ spec }) => spec?.matchConstraints?.resourceRules ?? []),
    ];
    return rules.some(matchesEvictions);
}

/** An eviction is a subresource of a pod, and `*` alone matches no subresource (admissionregistration/v1, Rule). */
function matchesEvictions({ apiGroups = [], operations = [], resources = [] }: V1RuleWithOperations): boolean {
    const hasOne = (given: readonly string[], wanted: readonly string[]) => wanted.some((one) => given.includes(one));
    return (
        hasOne(apiGroups, ["*", ""]) &&
        hasOne(operations, ["*", "CREATE"]) &&
        hasOne(resources, ["*/*", "pods/*", "*/eviction", "pods/eviction"])
    );
}
