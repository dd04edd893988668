import { shortList } from "../../base/shortList";
import { kindToAwait, ownerKey } from "../objects/podOwners";
import { type EvictablePod, type PodObstacle, settledDisruptions } from "../../ports/pods";
import type { BlockedPod, PodFacts, DisruptionFacts } from "../../ports/disruptionFacts";
import { blocker, joinWithAnd, staysUp, type Check, type Finding, type PlannedDisruption } from "../../base/check";
import { dataVolumes } from "./losses";
import { forceAdvice } from "./forced";

// Checks whether the pods of the nodes that go down can be evicted, from dry runs and from their PodDisruptionBudgets
// (PDBs). A pod is "bound" if it can run only on its node.

/** The kubeconfig has the RBAC permission to evict pods. */
export const evictionsPermitted: Check<DisruptionFacts> = {
    name: "evictions-permitted",
    title: "the kubeconfig may evict pods",

    findings({ forbidden }) {
        if (forbidden === undefined) return [];
        const next = "use one with the RBAC permission to create pods/eviction";
        return [blocker(`this kubeconfig may not evict pods (${forbidden})`, next)];
    },
};

/** Nothing blocks a drain that neither the cordon nor the node's return can resolve (TRAPS 31). */
export const podsCanMove: Check<PodFacts> = {
    name: "pods-can-move",
    title: "every pod of the hosts that go can be evicted, and run elsewhere",

    findings: (view) => [
        ...blockedFindings(
            view.blocked.filter((each) => !staysUp(view, each.pod.node) && isRefused(each, view)),
            (each) =>
                // A database that loses a pod against its PDB may lose data.
                blockedRemedy(each, view) + (mayBeOperated(each.pod, view) ? "" : `; or ${forceAdvice(each.pod)}`),
        ),
        ...oncePerReason(
            decisiveObstacles(view),
            ({ pod }) => pod,
            (each, pod) => obstacleFinding({ ...each, pod }),
        ),
    ],
};

/** What would block a drain of these nodes until its timeout. */
export function decisiveObstacles(view: PodFacts & PlannedDisruption): PodObstacle[] {
    return [
        ...view.obstacles.filter((each) => !staysUp(view, each.node) && isDecisive(each, view)),
        ...(view.baseline === undefined || view.forGood
            ? []
            : view.goingDown.flatMap((node) => tooManyBound(node, view))),
    ];
}

/**
 * Whether a blocked eviction refuses the run. If an operator (a controller) may release the pod after the cordon, the
 * dry run before it is inconclusive. That is not expected for a Deployment's pods, unless an operator manages their
 * PDB.
 */
function isRefused({ pod, budget }: BlockedPod, view: PodFacts): boolean {
    if (view.baseline === undefined) return true;
    return budget !== "" && !mayBeOperated(pod, view) && unfinishedEviction(budget, view) === undefined;
}

/** The cause, if the PDB blocks only until Kubernetes releases a disruption. A killed drain can leave one. */
function unfinishedEviction(budget: string, { budgets }: PodFacts): string | undefined {
    const disrupted = budgets.find(({ namespace, name }) => `${namespace}/${name}` === budget)?.disrupted;
    if (disrupted === undefined || disrupted.allowedAfterExpiry === 0) return undefined;
    return `the PDB counts an unfinished eviction of ${shortList(disrupted.pods)}, which expires within 2 minutes`;
}

/** Whether an operator may release the pod from its PDB once the node is cordoned. */
export function mayBeOperated(pod: EvictablePod, { budgets }: PodFacts): boolean {
    return !isStateless(pod) || budgets.some(({ isManaged, pods }) => isManaged && pods.includes(pod.uid));
}

/** Whether its owner's pods are interchangeable, as a Deployment's are. */
export function isStateless({ owner }: EvictablePod): boolean {
    return ![undefined, "StatefulSet"].includes(kindToAwait(owner));
}

/**
 * Finds PDBs with more pods bound to this node than they allow to be down. Each eviction passes its dry run, but none
 * of the pods is replaced before the uncordon.
 */
function tooManyBound(node: string, { obstacles, pods, budgets }: PodFacts): PodObstacle[] {
    const bound = obstacles.filter((each) => each.isBound && each.node === node);
    if (bound.length < 2) return [];
    const pairs = pods
        .filter((pod) => pod.node === node && pod.serves && !pod.toleratesCordon && isStateless(pod))
        .flatMap((pod) =>
            bound.filter((each) => each.pod === `${pod.namespace}/${pod.name}`).map((each) => ({ ...pod, each })),
        );
    return [...Map.groupBy(pairs, ownerKey).values()].flatMap(([first, ...others]) => {
        const budget = first && budgets.find((each) => !each.isManaged && each.pods.includes(first.uid));
        if (budget === undefined || others.length === 0) return [];
        const allowed = settledDisruptions(budget);
        if (others.length < allowed) return [];
        const limit = `PodDisruptionBudget ${budget.namespace}/${budget.name} allows ${allowed} of ${others.length + 1} such pods to wait for ${node}`;
        return first ? [{ ...first.each, why: `${first.each.why}, and ${limit}` }] : [];
    });
}

function isDecisive({ isPermanent, isBound, hasLocalData }: PodObstacle, view: PodFacts & PlannedDisruption): boolean {
    if (view.forGood) return isPermanent || hasLocalData === true;
    return isPermanent && !(isBound && view.baseline !== undefined);
}

/** Evictions that are refused now, and that the run tries after the cordon. */
export const evictionsAfterCordon: Check<PodFacts> = {
    name: "evictions-after-cordon",
    title: "no eviction depends on an operator's reaction to the cordon",

    findings: (view) =>
        blockedFindings(
            view.blocked.filter((each) => !staysUp(view, each.pod.node) && !isRefused(each, view)),
            ({ budget }) =>
                `${unfinishedEviction(budget, view) ?? "an operator may lift this after the cordon"}; otherwise --policy applies at --drain-timeout`,
        ),
};

/** Warns about the pods that `--policy force` would delete despite their PDB. */
export const overriddenBudgets: Check<PodFacts> = {
    name: "overridden-budgets",
    title: "no pod can be deleted against its PDB",

    findings(view) {
        const leaving = new Set(view.pods.filter(({ node }) => !staysUp(view, node)).map(({ uid }) => uid));
        const names = view.budgets
            .filter(({ pods }) => pods.some((uid) => leaving.has(uid)))
            .map(({ namespace, name }) => `${namespace}/${name}`);
        if (names.length === 0) return [];
        const next = "a pod that is still blocked at --drain-timeout is deleted, which can lose data";
        return [blocker(`--policy force may override PodDisruptionBudget ${joinWithAnd(names)}`, next)];
    },
};

/** Finalizers and attached volumes. What users will notice is in impact.ts. */
export const podCaveats: Check<DisruptionFacts> = {
    name: "pod-caveats",
    title: "every pod leaves its node cleanly",

    findings(view) {
        const caveats = view.obstacles.filter(
            ({ node, isPermanent, isBound, failsJob }) => !isPermanent && !isBound && !failsJob && !staysUp(view, node),
        );
        return [...Map.groupBy(caveats, (one) => one.groupKey ?? one).values()].flatMap(mergeAlike);
    },
};

/** Merges findings that differ only in the pod's name. */
function oncePerReason<T>(
    pods: readonly T[],
    nameOf: (pod: T) => string,
    findingOf: (pod: T, name: string) => Finding,
): Finding[] {
    return [...Map.groupBy(pods, (pod) => JSON.stringify(findingOf(pod, ""))).values()].flatMap(
        ([first, ...others]) => {
            if (first === undefined) return [];
            const finding = findingOf(first, nameOf(first));
            const also = others.length === 0 ? "" : ` (also ${shortList(others.map(nameOf))})`;
            return { ...finding, found: finding.found + also };
        },
    );
}

function blockedFindings(blocked: readonly BlockedPod[], next: (each: BlockedPod) => string): Finding[] {
    return oncePerReason(
        blocked,
        ({ pod }) => `${pod.namespace}/${pod.name}`,
        (each, name) => blocker(blockedText(each, name), next(each)),
    );
}

function blockedText({ pod, budget, reason }: BlockedPod, name: string): string {
    const which = `pod ${name} on ${pod.node}`;
    if (budget === "") return `${which} cannot be evicted (${reason})`;
    return `PodDisruptionBudget ${budget} blocks ${which} (${reason})`;
}

function blockedRemedy({ pod, budget, reason }: BlockedPod, view: PodFacts): string {
    if (budget === "") return remedy(reason);
    const unfinished = unfinishedEviction(budget, view);
    if (unfinished !== undefined) return `${unfinished}: wait for that`;
    return mayBeOperated(pod, view)
        ? "an operator may lift this after the cordon; to try that, run without --strict"
        : budgetRemedy(pod, view);
}

/** The fix for a pod whose PDB allows no disruption. */
export function budgetRemedy(pod: EvictablePod, { budgets, nodes }: PodFacts): string {
    const { namespace, uid, serves } = pod;
    // A second replica of a database would be an instance of its own.
    const canScale = isStateless(pod) && pod.claims.length === 0 && dataVolumes(pod).length === 0;
    if (!serves) return "the pod is not ready: fix it, or set `unhealthyPodEvictionPolicy: AlwaysAllow` in the PDB";
    const unready = budgets.flatMap((budget) => (budget.pods.includes(uid) ? (budget.unready ?? []) : []));
    if (unready.length === 0) return `${canScale ? "run more replicas, or " : ""}let the PDB allow one disruption`;
    const cause = `the PDB is used up by pods that are not ready (${joinWithAnd(unready.map(({ name, node }) => `${name} on ${node}`))})`;
    const stranded = unready.filter(({ node }) => !nodes.some(({ name, ready }) => ready && name === node));
    if (stranded.length === 0) return `${cause}: fix them${canScale ? ", or run more replicas" : ""}`;
    // Deleting them is safe: Kubernetes does the same once a pod's toleration of an unreachable node has expired.
    const names = stranded.map(({ name }) => name).join(" ");
    return `${cause}: have those on a node that is down replaced, with \`kubectl delete pod --wait=false -n ${namespace} ${names}\``;
}

function obstacleFinding({ pod, node, why, next }: PodObstacle): Finding {
    return blocker(`pod ${pod} on ${node} ${why}`, next);
}

function mergeAlike([first, ...others]: readonly PodObstacle[]): Finding[] {
    if (first === undefined) return [];
    return [
        obstacleFinding(others.length === 0 ? first : { ...first, why: `${first.why} (${others.length} more alike)` }),
    ];
}

/** Advice for an eviction error that is not caused by a PDB, by the API server's message. */
function remedy(reason: string): string {
    if (reason.includes("being terminated"))
        return "wait until its namespace is deleted, or check what blocks the deletion (`kubectl describe namespace`)";
    if (/webhook|AdmissionPolicy/i.test(reason)) return "fix the webhook or policy, or contact its owner";
    return "fix what blocks it";
}
