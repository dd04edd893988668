import { ownerLabel } from "../../cluster/awaitedOwners";
import type { SinglePod } from "../../cluster/rollouts";
import type { DisruptionFacts } from "../../facts/disruption/disruptionFacts";

/** Pods that are moved by a rollout, by their Deployments' names: with `--surge`. */
export function surgingPods({ singles }: DisruptionFacts, going: readonly string[]): string[] {
    return singles
        .filter((pod) => canSurge(pod) && going.includes(pod.node))
        .map((pod) => `${ownerLabel(pod)} on ${pod.node}`);
}

/**
 * Pods that a rollout moves leave no gap, and no eviction is asked for them, so none can be refused: not even by a budget that
 * allows none.
 */
export function withoutSurging<Facts extends Pick<DisruptionFacts, "blocked" | "singles">>(facts: Facts): Facts {
    const surging = new Set(facts.singles.filter(canSurge).map(({ uid }) => uid));
    return {
        ...facts,
        blocked: facts.blocked.filter(({ pod }) => !surging.has(pod.uid)),
        singles: facts.singles.filter(({ uid }) => !surging.has(uid)),
    };
}

function canSurge({ obstacle }: SinglePod): boolean {
    return obstacle === "";
}
