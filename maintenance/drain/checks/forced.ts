import { isDisposable } from "../../../model/disposable";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import type { Workload } from "../../ports/pods";
import { ownerKey } from "../objects/podOwners";
import { type Consent, entriesFor } from "./losses";

// A workload with the entry `force:namespace/name` may be down. A drain evicts its pods although no new one could start,
// deletes those that a PDB or a webhook still blocks at the timeout, and does not wait for their replacements.

/** Whether the operator has accepted the workload's outage. */
export function isForced({ disposable = [] }: Consent, { namespace, owner }: Workload): boolean {
    return (
        disposable.length > 0 &&
        entriesFor(namespace, owner).some((entry) => isDisposable(disposable, `force:${entry}`))
    );
}

type PodFacts = Pick<DisruptionFacts, "pods" | "obstacles"> &
    Partial<Pick<DisruptionFacts, "blocked" | "replacements">>;

/** Removes such workloads from the facts. A pod that may preempt others still needs its room. */
export function withoutForced<Facts extends PodFacts>(facts: Facts, consent: Consent): Facts {
    const forced = facts.pods.filter((pod) => isForced(consent, pod));
    if (forced.length === 0) return facts;
    const keys = new Set(forced.map(ownerKey));
    const names = new Set(forced.map(({ namespace, name }) => `${namespace}/${name}`));
    return {
        ...facts,
        pods: facts.pods.filter((pod) => pod.mayPreempt || !keys.has(ownerKey(pod))),
        obstacles: facts.obstacles.filter(({ pod }) => !names.has(pod)),
        blocked: facts.blocked?.filter(({ pod }) => !keys.has(ownerKey(pod))),
        replacements: facts.replacements?.filter(({ workload }) => !keys.has(workload)),
    };
}

/** How to drain despite a workload; without one, despite any that could give way. */
export function forceAdvice(workload: Workload | undefined): string {
    const entry = workload ? entriesFor(workload.namespace, workload.owner)[0] : "NAMESPACE/NAME";
    return `accept ${workload ? "its" : "a workload's"} outage with force:${entry} in \`disposable\``;
}
