import type { ReplacementPodReadings } from "../../ports/replacementPods";
import type { ApiCaller } from "./apiCaller";
import { freshReads } from "./clusterReads";
import { unscheduledPods, unschedulablePods, workloadEvidence } from "./replacementPods";
import { systemClock } from "../../base/clock";
import { preemptions } from "./preemptions";

/** Replacement pods over the Kubernetes API. */
export function openReplacementPods(api: ApiCaller): ReplacementPodReadings {
    const reads = freshReads(api);
    return {
        unscheduled: () => unscheduledPods(reads),
        unschedulable: () => unschedulablePods({ reads, clock: systemClock }),
        preemptions: () => preemptions(reads),
        evidence: (workload) => workloadEvidence(reads, workload),
    };
}
