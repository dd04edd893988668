import { allowanceOf, evictable } from "../graph/budgets";
import { type Counted, countedOf, mayScale } from "../graph/replicas";
import { type GraphResource, nameOf, unknownIn } from "../graph/resource";
import { isBudget, partialSelectionsOf, selectionsOf } from "../graph/selectors";
import { UNKNOWN, at } from "../graph/value";
import { replacesPods } from "../graph/workloads";
import { type Finding, UNKNOWN_VALUES, type Verdict, replicasText, skipIf, violation } from "./finding";
import { stackRule } from "./rule";
import { MOVES_IN_TURN, uncounted } from "./tooFewReplicas";

/** Advisory, because the PDB may be in another stack. */
export const budgetPresent = stackRule({
    name: "budget-present",
    wants: "Replicas have a PodDisruptionBudget.",
    why: "Without one, a drain evicts all replicas on its node at once, and two drains can evict every replica.",
    source: {
        title: "Kubernetes: disruptions",
        url: "https://kubernetes.io/docs/concepts/workloads/pods/disruptions/",
    },
    advice: "Add a PodDisruptionBudget with maxUnavailable: 1 and the workload's labels.",
    level: "advisory",
    severity: "medium",
    consequence: { effect: "risk", heading: "A drain can evict all replicas at once" },
    concerns: (resource) => replacesPods(resource) || isBudget(resource) || mayScale(resource),
    check: (resources) => {
        const [budgets, workloads] = [resources.filter(isBudget), countedOf(resources)];
        const [anyPod, allPods] = [partialSelectionsOf(budgets, workloads), selectionsOf(budgets, workloads)];
        return workloads.flatMap((workload) => {
            const { resource, least } = workload;
            // An autoscaler that may go down to one pod has several now.
            const replicas = Math.max(least ?? 2, resource.live?.readyReplicas ?? 0);
            if (replicas < 2 || runsToCompletion(workload)) return [];
            const { sure, maybe } = anyPod.selectorsOf(workload);
            const [budget, second] = sure;
            if (budget === undefined) {
                if (maybe !== undefined)
                    return skipIf(resource, workload.labels === UNKNOWN ? UNKNOWN_VALUES : unknownIn(maybe));
                if (least === undefined) return skipIf(resource, uncounted(workload));
                const fix = "add one with maxUnavailable: 1 and unhealthyPodEvictionPolicy: AlwaysAllow";
                return unprotected(workload, "no PodDisruptionBudget selects its pods", fix);
            }
            const [selected, another] = allPods.targetsOf(budget).sure;
            const isOwn = (second ?? budget) === budget && selected !== undefined && another === undefined;
            return isOwn && least !== undefined ? tooLoose(workload, budget, replicas) : [];
        });
    },
});

/** The steps of a workflow are no replicas. Their owner has no scale, so `maxUnavailable` would forbid every eviction. */
function runsToCompletion({ podSpec }: Counted): boolean {
    const policy = at(podSpec, "restartPolicy");
    return policy === "Never" || policy === "OnFailure";
}

function tooLoose(workload: Counted, budget: GraphResource, replicas: number): readonly Verdict[] {
    const allowance = allowanceOf(budget);
    if (allowance.value === UNKNOWN) return skipIf(workload.resource, unknownIn(budget));
    if ((evictable(allowance, replicas) ?? 0) < replicas) return [];
    const detail = `${nameOf(budget)} lets a drain evict all ${replicasText(replicas)} at once`;
    return [unprotected(workload, detail, "write maxUnavailable: 1 in the PodDisruptionBudget")];
}

/** `kubectl drain` evicts all pods of a node at once. */
function unprotected({ resource }: Counted, detail: string, fix: string): Finding {
    const ready = resource.live?.pods.filter(({ serves }) => serves) ?? [];
    const isOnOneNode = ready.length > 1 && ready.every(({ node }) => node === ready[0]?.node);
    return violation(
        resource,
        isOnOneNode ? `all ${ready.length} ready pods are on one node, and ${detail}` : detail,
        fix,
        {
            consequence: isOnOneNode ? { effect: "down", heading: "Down while all its pods move at once" } : undefined,
            handled: ready.some(({ bound }) => bound) ? undefined : MOVES_IN_TURN,
        },
    );
}
