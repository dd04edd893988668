import { groupBy } from "../../../model/groupBy";
import type { PodObstacle } from "../../cluster/pods";
import type { BlockedPod, PodFacts, TakeOutFacts } from "../../facts/takeOut/takeOutFacts";
import { against, stays, type Check, type Finding } from "../check";

/** The run may evict pods at all. */
export const evictionsPermitted: Check<TakeOutFacts> = {
    name: "evictions-permitted",
    title: "the kubeconfig may evict pods",

    findings: ({ forbidden }) =>
        forbidden === ""
            ? []
            : [
                  against(
                      `this kubeconfig may not evict pods (${forbidden})`,
                      "use one with the RBAC permission to create pods/eviction",
                  ),
              ],
};

/**
 * No eviction would be refused, by the API server's own word (TRAPS 31), and no pod stands in the way by what the API's
 * objects say of it: a drain would wait for it, or for its replacement, in vain.
 */
export const podsCanMove: Check<PodFacts> = {
    name: "pods-can-move",
    title: "every pod of the hosts that go can be evicted, and run elsewhere",

    findings: (view) => [
        ...view.blocked.filter(({ pod }) => !stays(view, pod.node)).map(blocked),
        ...view.obstacles.filter(({ node, isLasting }) => isLasting && !stays(view, node)).map(hindered),
    ],
};

/** What comes of pods that can be moved, and somebody should know before. */
export const podsAreLost: Check<TakeOutFacts> = {
    name: "pods-lost",
    title: "nothing is lost with a pod that moves",

    findings(view) {
        const told = view.obstacles.filter(({ node, isLasting }) => !isLasting && !stays(view, node));
        return [...groupBy(told, (one) => one.kin ?? one).values()].flatMap(oneForAll);
    },
};

/** What a host's drain or its way back waits for is there before, or the wait would be in vain (TRAPS 32, 64). */
export const waitsCanEnd: Check<TakeOutFacts> = {
    name: "waits-can-end",
    title: "the pods that a host waits for are ready",

    findings: (view) =>
        Object.entries(view.unwell)
            .filter(([host]) => !stays(view, host))
            .flatMap(([host, found]) =>
                found.map((what) => against(`${what}, and ${host} would wait for that`, "fix it first")),
            ),
};

function blocked({ pod: { namespace, name, node }, budget, reason }: BlockedPod): Finding {
    const pod = `pod ${namespace}/${name} on ${node}`;
    if (budget === "") return against(`${pod} cannot be evicted (${reason})`, remedy(reason));
    const next = "run more replicas, or let the PDB allow one disruption";
    return against(`PodDisruptionBudget ${budget} blocks ${pod} (${reason})`, next);
}

function hindered({ pod, node, why, next }: PodObstacle): Finding {
    return against(`pod ${pod} on ${node} ${why}`, next);
}

function oneForAll([first, ...others]: readonly PodObstacle[]): Finding[] {
    if (first === undefined) return [];
    return [hindered(others.length === 0 ? first : { ...first, why: `${first.why} (${others.length} more alike)` })];
}

/** What to do about words of the API server that no budget has caused. */
const REMEDIES: readonly (readonly [words: RegExp, next: string])[] = [
    [
        /being terminated/,
        "wait until its namespace is deleted, or check what blocks the deletion (`kubectl describe namespace`)",
    ],
    [/webhook|AdmissionPolicy/i, "fix the webhook or policy, or contact its owner"],
];

function remedy(reason: string): string {
    return REMEDIES.find(([words]) => words.test(reason))?.[1] ?? "fix what blocks it";
}
