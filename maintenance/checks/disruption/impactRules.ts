import { isServingOwner } from "../../cluster/awaitedOwners";
import type { Impact, PodRisks, ReplacementResult } from "../../cluster/impact";
import type { EvictablePod, PodObstacle } from "../../cluster/pods";
import { lostVolumes } from "./losses";

/** A pod that a drain evicts, with all facts about it. */
export interface AffectedPod {
    readonly pod: EvictablePod;
    readonly risks: Partial<PodRisks>;
    readonly obstacles: readonly PodObstacle[];
    /** Why it can run only on its node; undefined if it can move. */
    readonly bound: string | undefined;
    /** Whether its workload has no ready pod while this one is away. */
    readonly isLast: boolean;
    /** Only if its owner wants one pod: why it cannot be surged; empty if it can. */
    readonly surgeObstacle: string | undefined;
    readonly replacement: ReplacementResult | undefined;
}

/** One way in which a drain affects a workload. */
export interface ImpactRule extends Pick<Impact, "effect" | "fix"> {
    readonly name: string;
    readonly heading: string;
    /** The details for one pod; none if the rule does not apply. */
    findings(affected: AffectedPod): readonly string[];
}

/** The most serious first. */
export const IMPACT_RULES: readonly ImpactRule[] = [
    {
        name: "rejected-replacements",
        effect: "not-replaced",
        heading: "Replacement pods would be rejected",
        fix: "repair the webhook, or provide what is missing",
        findings: ({ replacement }) => (replacement?.kind === "rejected" ? [replacement.reason] : []),
    },
    {
        name: "local-data",
        effect: "loses-data",
        heading: "Loses local data",
        fix: "keep data that matters in a PersistentVolumeClaim, or copy it first",
        findings: ({ pod, bound }) => lostVolumes(pod, bound !== undefined),
    },
    {
        name: "pods-lost",
        effect: "loses-work",
        heading: "Loses running work",
        fix: "wait for it to finish, leave its node out, or start it again afterwards",
        findings({ pod, risks, obstacles }) {
            const details = [
                ...(pod.doNotEvict ? [`is marked ${pod.doNotEvict}`] : []),
                ...obstacles.filter(({ failsJob }) => failsJob).map(({ why }) => why),
                ...(pod.owner === "" && !pod.isSafeToEvict ? ["has no controller, so it will not be recreated"] : []),
            ];
            return details.length === 0 && risks.runsToCompletion && pod.started ? ["is interrupted"] : details;
        },
    },
    {
        name: "bound-pods",
        effect: "down",
        heading: "Down until its node is back",
        fix: "run a replica on another node",
        findings: (each) => (isService(each) && each.bound && each.isLast ? [each.bound] : []),
    },
    {
        name: "single-pods",
        effect: "down",
        heading: "Down while its only ready pod moves",
        fix: "run two ready replicas",
        findings(each) {
            const { bound, isLast, surgeObstacle: obstacle } = each;
            if (!isService(each) || bound || !isLast) return [];
            if (obstacle === undefined) return ["has no other ready pod"];
            return [
                obstacle
                    ? `cannot surge, because it ${obstacle}`
                    : "is evicted; quorate starts the replacement first, except with --no-surge",
            ];
        },
    },
    {
        name: "readiness-probe",
        effect: "fails-requests",
        heading: "No readiness probe, so new pods get requests too early",
        fix: "add a readinessProbe",
        findings: (each) => (isService(each) ? (each.risks.unprobed ?? []).map((name) => `container ${name}`) : []),
    },
    {
        name: "bound-replicas",
        effect: "degraded",
        heading: "Lacks a replica until its node is back",
        fix: "make sure that the other replicas can carry the load",
        findings: (each) => (isService(each) && each.bound && !each.isLast ? [each.bound] : []),
    },
    {
        name: "unchecked-replacements",
        effect: "unknown",
        heading: "Replacement pods were not checked",
        fix: "remove the cause, or plan fewer hosts at a time",
        findings: ({ replacement }) => (replacement?.kind === "unchecked" ? [replacement.reason] : []),
    },
];

function isService({ pod, risks }: AffectedPod): boolean {
    return pod.serves && isServingOwner(pod.owner) && !risks.runsToCompletion;
}
