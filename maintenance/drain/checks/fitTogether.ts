import { kindToAwait } from "../objects/podOwners";
import type { NodeView } from "../../ports/nodes";
import { type EvictablePod, podNames } from "../../ports/pods";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { blocker, type Check, staysUp } from "../../base/check";
import { amount, capacity, type CapacityFacts, freeOn, movingPods, remainingNodes, resourceKinds } from "./capacity";
import { forceAdvice } from "./forced";

/** The search for a placement gives up after taking back this many choices. The scheduler takes back none. */
const MAX_RETRIES = 200;

/** The input of {@link fitTogether}. */
export type FitFacts = CapacityFacts & Pick<DisruptionFacts, "risks">;

interface Candidate {
    readonly pod: EvictablePod;
    readonly nodes: readonly NodeView[];
}

/**
 * Every evicted pod gets its own place on the remaining nodes. Otherwise the scheduler makes room for a pod with a
 * priority by deleting others, even against their PDBs.
 */
export const fitTogether: Check<FitFacts> = {
    name: "fit-together",
    title: "the pods that move fit on the other nodes all at once",

    findings(view) {
        const pods = movingPods(view).filter((pod) => pod.mayPreempt ?? kindToAwait(pod.owner) !== undefined);
        if (pods.length === 0) return [];
        const usual = remainingNodes(view);
        const open = view.nodes.filter(({ name, ready, cordoned }) => ready && !cordoned && staysUp(view, name));
        const candidate = (pod: EvictablePod): Candidate => {
            const eligible = view.risks?.[pod.uid]?.eligibleNodes;
            // Any other pod whose own nodes are full harms no neighbor: it waits for its node to return. A batch must
            // not be the reason for that.
            const mayWait = !pod.mayPreempt && view.goingDown.length === 1;
            const isUsable = (node: NodeView) => eligible?.has(node.name) || (mayWait && !node.reserved);
            return { pod, nodes: eligible === undefined ? usual : open.filter(isUsable) };
        };
        // Another check reports a pod that may run on no other node.
        const losesNodes = ({ uid, node }: EvictablePod): boolean =>
            view.goingDown.some((host) => host !== node && view.risks?.[uid]?.eligibleNodes?.has(host));
        const candidates = pods.map(candidate).filter(({ pod, nodes }) => nodes.length > 0 || losesNodes(pod));
        if (canPlace(candidates, resourceKinds(view, pods))) return [];
        const inTotal = capacity.findings(view);
        if (inTotal.length > 0) return inTotal;
        const preempting = pods.filter(({ mayPreempt }) => mayPreempt);
        const result = preempting.length === 0 ? "" : `, so ${podNames(preempting)} could preempt other pods`;
        const found = `the pods on ${view.goingDown.join(" and ")} do not all fit on the other nodes${result}`;
        return [blocker(found, `add a worker, lower requests, or ${forceAdvice(undefined)}`)];
    },
};

/** First fit, starting with the pods that have the fewest nodes and the largest requests, with backtracking. */
function canPlace(candidates: readonly Candidate[], kinds: readonly string[]): boolean {
    const needs = ({ pod }: Candidate): number[] => [1, ...kinds.map((kind) => amount(pod.requests, kind))];
    const totals = candidates
        .map(needs)
        .reduce((sum, each) => sum.map((a, at) => a + (each[at] ?? 0)), [0, ...kinds.map(() => 0)]);
    const share = (each: Candidate): number => Math.max(...needs(each).map((a, at) => at && a / (totals[at] || 1)));
    const sorted = candidates
        .map((each) => ({ nodes: each.nodes, need: needs(each), share: share(each) }))
        .sort((a, b) => a.nodes.length - b.nodes.length || b.share - a.share);
    const free = new Map<NodeView, number[]>();
    let retries = 0;
    const place = (index: number): boolean => {
        const next = sorted[index];
        if (next === undefined) return true;
        for (const node of next.nodes) {
            const before = free.get(node) ?? [node.freePodSlots, ...kinds.map((kind) => freeOn(node, kind))];
            const after = before.map((left, at) => left - (next.need[at] ?? 0));
            if (after.some((left) => left < 0)) continue;
            free.set(node, after);
            if (place(index + 1)) return true;
            free.set(node, before);
            if (++retries > MAX_RETRIES) return false;
        }
        return false;
    };
    return place(0);
}
