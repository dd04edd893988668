import type { ReplacementPodReadings } from "../../ports/replacementPods";
import type { ApiCaller } from "./client/apiCaller";
import { freshReads } from "./client/freshReads";
import { unscheduledPods, unschedulablePods, workloadEvidence } from "../../drain/replacements/replacementPods";
import { systemClock } from "../../base/clock";
import { preemptions } from "../../drain/replacements/preemptions";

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
