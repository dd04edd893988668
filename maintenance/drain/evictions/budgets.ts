import type { V1PodDisruptionBudget } from "@kubernetes/client-node";
import type { ClusterReads } from "../../ports/clusterReads";
import type { BlockedPod } from "../../ports/disruptionFacts";
import { type BudgetView, type EvictablePod, settledDisruptions } from "../../ports/pods";
import { labelSearch } from "../objects/labelSelector";
import { isActive, isReady, qualifiedName, serves } from "../objects/podView";

/** The PDBs of the whole cluster, or of one namespace. */
export async function readBudgets(reads: ClusterReads, within?: string): Promise<BudgetView[]> {
    const items = await reads.list("policy/v1/poddisruptionbudgets", { namespace: within });
    const namespaces = [...new Set(items.map(({ metadata }) => metadata?.namespace ?? ""))];
    const searchIn = new Map(
        await Promise.all(
            namespaces.map(
                async (namespace) => [namespace, labelSearch(await reads.list("v1/pods", { namespace }))] as const,
            ),
        ),
    );
    return items.map(({ metadata, spec, status }) => {
        const namespace = metadata?.namespace ?? "";
        // An empty selector selects every pod, and a missing one none.
        const selected = (spec?.selector && searchIn.get(namespace)?.(spec.selector)) ?? [];
        const unready = selected
            .filter((pod) => pod.spec?.nodeName !== undefined && isActive(pod) && !isReady(pod))
            .map((pod) => ({ name: pod.metadata?.name ?? "", node: pod.spec?.nodeName ?? "" }));
        const disrupted = Object.keys(status?.disruptedPods ?? {});
        const allowedAfterExpiry = Math.max(0, selected.filter(serves).length - (status?.desiredHealthy ?? Infinity));
        return {
            namespace,
            name: metadata?.name ?? "",
            disruptionsAllowed: status?.disruptionsAllowed ?? 0,
            ...((metadata?.ownerReferences ?? []).length > 0 && { isManaged: true }),
            pods: selected.map((pod) => pod.metadata?.uid ?? ""),
            ...(unready.length > 0 && { unready }),
            ...(disrupted.length > 0 && { disrupted: { pods: disrupted, allowedAfterExpiry } }),
        };
    });
}

/** The PDB that the server's message names, or else those that select the pod and overlap or are exhausted. */
export async function blockingBudgets(
    reads: ClusterReads,
    { namespace, uid }: EvictablePod,
    reason: string,
): Promise<string> {
    const named = /disruption budget (\S+)/i.exec(reason)?.[1];
    const selecting = (await readBudgets(reads, namespace)).filter(({ pods }) => pods.includes(uid));
    const known = selecting.filter(({ name }) => name === named);
    const exhausted = selecting.filter(({ disruptionsAllowed }) => disruptionsAllowed === 0);
    const overlapping = selecting.length > 1 ? selecting : exhausted;
    return (known.length > 0 ? known : overlapping).map(({ name }) => `${namespace}/${name}`).join(" and ");
}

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
