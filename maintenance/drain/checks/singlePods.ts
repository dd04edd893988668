import { ownerLabel } from "../objects/podOwners";
import type { SinglePod } from "../../ports/rollouts";
import type { DisruptionFacts } from "../../ports/disruptionFacts";

/** The pods that are surged with a rolling restart, each as its Deployment and node. */
export function surgingPods({ singles }: DisruptionFacts, goingDown: readonly string[]): string[] {
    return singles
        .filter((pod) => canSurge(pod) && goingDown.includes(pod.node))
        .map((pod) => `${ownerLabel(pod)} on ${pod.node}`);
}

/**
 * Removes the surged pods from the facts. They cause no downtime and are never evicted, so not even a PDB
 * that allows no disruption blocks them.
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
