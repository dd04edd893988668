import { groupBy } from "../../../model/groupBy";
import { shortList } from "../../base/shortList";
import { ownerLabel } from "../../cluster/awaitedOwners";
import type { Impact } from "../../cluster/impact";
import { ownerKey } from "../../cluster/evictionQueues";
import { boundTest } from "../../cluster/pods";
import type { ImpactFacts } from "../../facts/disruption/gatherImpactFacts";
import type { DisruptionFacts } from "../../facts/disruption/disruptionFacts";
import { blocker, type Check, staysUp } from "../check";
import { type AffectedPod, IMPACT_RULES, type ImpactRule } from "./impactRules";

/** What users will notice when these nodes are drained: one entry for each rule and workload, the most serious first. Pure. */
export function impactOf(facts: ImpactFacts, drained: readonly string[], { surge = false } = {}): Impact[] {
    const pods = affectedPods(facts, new Set(drained), surge).sort((a, b) => rank(a) - rank(b));
    const workloads = [...groupBy(pods, ({ pod }) => ownerKey(pod)).values()];
    return IMPACT_RULES.flatMap((rule) => workloads.flatMap((own) => applyRule(rule, own)));
}

/** A summary shows only the first workloads of each rule, so those that are likely to lose the most come first. */
function rank({ pod, obstacles }: AffectedPod): number {
    if (pod.doNotEvict) return 0;
    if (obstacles.some(({ failsJob }) => failsJob)) return 2;
    return /^(Deployment|ReplicaSet|Job)\//.test(pod.owner) ? 3 : 1;
}

function applyRule(rule: ImpactRule, own: readonly AffectedPod[]): Impact[] {
    const affected = own.filter((each) => rule.findings(each).length > 0);
    return affected.slice(0, 1).map(({ pod }) => ({
        check: rule.name,
        effect: rule.effect,
        namespace: pod.namespace,
        workload: pod.owner || `Pod/${pod.name}`,
        pods: affected.map(({ pod: { name, node } }) => ({ name, node })),
        detail: [...new Set(affected.flatMap((each) => rule.findings(each)))].join("; "),
        fix: rule.fix,
    }));
}

function affectedPods(facts: ImpactFacts, drained: ReadonlySet<string>, surge: boolean): AffectedPod[] {
    const pods = facts.pods.filter(({ node, ending }) => drained.has(node) && !ending);
    const obstaclesOf = groupBy(facts.obstacles, ({ pod }) => pod);
    const singles = new Map(facts.singles.map(({ uid, obstacle }) => [uid, obstacle]));
    const replacements = new Map(facts.replacements?.map((result) => [result.workload, result]));
    const boundPods = pods.filter(boundTest(facts.obstacles)).filter(({ serves }) => serves);
    const waiting = groupBy(boundPods, (pod) => `${pod.node} ${ownerKey(pod)}`);
    return pods.map((pod) => {
        const risks: AffectedPod["risks"] = facts.risks?.[pod.uid] ?? {};
        const obstacles = obstaclesOf.get(`${pod.namespace}/${pod.name}`) ?? [];
        const bound = obstacles.find(({ isBound }) => isBound)?.why;
        const surgeObstacle = bound ? undefined : singles.get(pod.uid);
        // Pods that can move are evicted one at a time; those that wait for their node are all away at once.
        const away = bound ? waiting.get(`${pod.node} ${ownerKey(pod)}`)?.length : 1;
        const isLast = surgeObstacle === undefined ? risks.readyReplicas === away : !(surge && surgeObstacle === "");
        return { pod, risks, obstacles, bound, isLast, surgeObstacle, replacement: replacements.get(ownerKey(pod)) };
    });
}

/** Reports the workloads that would stay down after an eviction. A pod that is not ready has nothing to lose. */
export const replacementsAdmitted: Check<Pick<DisruptionFacts, "pods" | "replacements">> = {
    name: "replacements-admitted",
    title: "the replacement of every evicted pod would be admitted, and has its Secrets and ConfigMaps",

    findings(view) {
        const rejected = (view.replacements ?? []).filter(({ kind }) => kind === "rejected");
        if (rejected.length === 0) return [];
        const goingDown = view.pods.filter(({ node, serves }) => serves && !staysUp(view, node));
        const labels = new Map(goingDown.map((pod) => [ownerKey(pod), ownerLabel(pod)]));
        return [...groupBy(rejected, ({ reason }) => reason)].flatMap(([reason, same]) => {
            const names = shortList(same.flatMap(({ workload }) => labels.get(workload) ?? []));
            const found = `new pods of ${names} could not start after a drain of ${view.goingDown.join(" and ")} (${reason})`;
            return names === "" ? [] : [blocker(found, "fix that, or scale the workload to 0")];
        });
    },
};
