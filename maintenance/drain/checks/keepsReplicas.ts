import { isServingOwner, ownerLabel, ownerKey } from "../objects/podOwners";
import { type BudgetView, type EvictablePod, nodesOf, type ServingPod } from "../../ports/pods";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { blocker, type Check, joinWithAnd, type PlannedDisruption } from "../../base/check";
import { groupedOnce } from "../../base/groupedOnce";
import { isStateless } from "./evictions";
import { leavingPods } from "./capacity";

const budgetsByNamespace = groupedOnce(({ namespace }: BudgetView) => namespace);
const servingByNode = groupedOnce(({ node }: ServingPod) => node);
const servingByWorkload = groupedOnce(({ nodeWorkload = "" }: ServingPod) => nodeWorkload);

type View = DisruptionFacts & PlannedDisruption;

/**
 * A batch leaves every workload a ready replica on another host, and takes two replicas with state only if a PDB covers them. A
 * drain cannot ensure that: a replacement may have to wait for the uncordon, and a DaemonSet's pod has none.
 */
export const keepsReplicas: Check<DisruptionFacts> = {
    name: "keeps-replicas",
    title: "no batch has all replicas of a workload",

    findings: (view) =>
        [...workloadConflicts(view), ...claimConflicts(view), ...daemonSetConflicts(view), ...quotaConflicts(view)].map(
            (found) => blocker(found, "take them down one at a time"),
        ),
};

function workloadConflicts(view: View): string[] {
    const { risks, budgets } = view;
    const leaving = leavingPods(view).filter(({ serves, owner }) => serves && isServingOwner(owner));
    const hasBudget = ({ namespace, uid }: EvictablePod): boolean =>
        (budgetsByNamespace(budgets).get(namespace) ?? []).some((budget) => budget.pods.includes(uid));
    return [...Map.groupBy(leaving, ownerKey).values()].flatMap((own) => {
        const hosts = nodesOf(own);
        const [pod] = own;
        if (pod === undefined || hosts.length < 2) return [];
        if (own.length >= (risks?.[pod.uid]?.readyReplicas ?? Infinity))
            return `${joinWithAnd(hosts)} have all ready pods of ${ownerLabel(pod)}`;
        if (isStateless(pod) || own.every(hasBudget)) return [];
        return `${joinWithAnd(hosts)} have pods of ${ownerLabel(pod)}, which has no PodDisruptionBudget`;
    });
}

/**
 * The claims of one namespace may hold copies of the same data under several owners, such as a primary and its read
 * replica. They go together only if each pod has a PDB that keeps another pod up, or a storage operator's failure domain.
 */
function claimConflicts(view: View): string[] {
    const { budgets, storageLayout } = view;
    const leaving = leavingPods(view).filter(
        ({ serves, owner, claims }) => serves && isServingOwner(owner) && claims.length > 0,
    );
    return [...Map.groupBy(leaving, ({ namespace }) => namespace)].flatMap(([namespace, own]) => {
        const hosts = nodesOf(own);
        // The replicas of a Deployment share their claims.
        const isOneCopy = own.every((pod) => isStateless(pod) && pod.owner === own[0]?.owner);
        if (hosts.length < 2 || isOneCopy) return [];
        const keepsAnother = (budget: BudgetView): boolean =>
            budget.pods.some((uid) => !own.some((pod) => pod.uid === uid));
        const guards = (budgetsByNamespace(budgets).get(namespace) ?? []).filter(keepsAnother);
        const isGuarded = ({ uid }: EvictablePod): boolean =>
            storageLayout?.domains[uid] !== undefined || guards.some((budget) => budget.pods.includes(uid));
        return own.every(isGuarded)
            ? []
            : `${joinWithAnd(hosts)} have claims of ${namespace} that no PodDisruptionBudget covers`;
    });
}

/** An only pod whose surge exceeds a quota is evicted instead. */
function quotaConflicts(view: View): string[] {
    const surging = leavingPods(view).filter(({ uid }) => view.risks?.[uid]?.sharesQuota);
    return [...Map.groupBy(surging, ({ namespace }) => namespace)].flatMap(([namespace, own]) => {
        const hosts = nodesOf(own);
        if (hosts.length < 2) return [];
        return `${joinWithAnd(hosts)} have single replicas, whose second pods may exceed a ResourceQuota in ${namespace}`;
    });
}

function daemonSetConflicts({ goingDown, serving = [] }: View): string[] {
    const leaving = goingDown.flatMap((host) => servingByNode(serving).get(host) ?? []);
    return [...Map.groupBy(leaving, ({ nodeWorkload }) => nodeWorkload)].flatMap(([workload, own]) => {
        const hosts = nodesOf(own);
        if (workload === undefined || hosts.length < 2) return [];
        const isAll = own.length === servingByWorkload(serving).get(workload)?.length;
        return isAll ? `${joinWithAnd(hosts)} have all serving pods of ${workload}` : [];
    });
}
