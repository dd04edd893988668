import { ownerLabel } from "../objects/podOwners";
import type { SinglePod } from "../../ports/pods";
import type { DisruptionFacts } from "../../ports/disruptionFacts";

/** A webhook, or two PDBs that select one pod, also deny the eviction of a spare pod. */
const ONE_BUDGET = /^\S+$/;

/** The only pods that are replaced first, each as its Deployment and node. */
export function surgingPods({ singles }: DisruptionFacts, goingDown: readonly string[]): string[] {
    return singles
        .filter((pod) => canSurge(pod) && goingDown.includes(pod.node))
        .map((pod) => `${ownerLabel(pod)} on ${pod.node}`);
}

/**
 * Removes the only pods that are replaced first from the facts. They cause no downtime, and are spare when they are
 * evicted, so a PDB that allows no disruption now does not block them.
 */
export function withoutSurging<Facts extends Pick<DisruptionFacts, "blocked" | "singles">>(facts: Facts): Facts {
    const surging = new Set(facts.singles.filter(canSurge).map(({ uid }) => uid));
    return {
        ...facts,
        blocked: facts.blocked.filter(({ pod, budget }) => !surging.has(pod.uid) || !ONE_BUDGET.test(budget)),
        singles: facts.singles.filter(({ uid }) => !surging.has(uid)),
    };
}

function canSurge({ obstacle }: SinglePod): boolean {
    return obstacle === undefined;
}
