import { checkPlannedDrain } from "../../../policies/checkWorkloads";
import { shortList } from "../../base/shortList";
import { ownerLabel, ownerKey } from "../objects/podOwners";
import type { Impact } from "../../ports/impact";
import type { ImpactFacts } from "../podRisks";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { blocker, type Check, staysUp } from "../../base/check";
import { liveWorkloads } from "./liveWorkloads";
import { forceAdvice } from "./forced";

const NOT_SURGED = "is evicted; quorate starts the replacement first, except with --no-surge";

/** What users will notice when these nodes are drained: one entry for each rule and workload, the most serious first. Pure. */
export function impactOf(facts: ImpactFacts, drained: readonly string[], { surge = false } = {}): Impact[] {
    return checkPlannedDrain({ workloads: liveWorkloads(facts, drained) }).flatMap((finding) => {
        const { check, effect, namespace, workload, pods, detail, fix, handled } = finding;
        if (effect === "blocks-drain" || effect === "risk" || (handled && surge)) return [];
        return { check, effect, namespace, workload, pods, detail: handled ? NOT_SURGED : detail, fix };
    });
}

/** Reports the workloads that would stay down after an eviction, or may. A pod that is not ready has nothing to lose. */
export const replacementsAdmitted: Check<Pick<DisruptionFacts, "pods" | "replacements">> = {
    name: "replacements-admitted",
    title: "the replacement of every evicted pod would be admitted, and has its Secrets and ConfigMaps",

    findings(view) {
        const failed = (view.replacements ?? []).filter(({ cause }) => cause === undefined);
        if (failed.length === 0) return [];
        const goingDown = view.pods.filter(({ node, serves }) => serves && !staysUp(view, node));
        const pods = new Map(goingDown.map((pod) => [ownerKey(pod), pod]));
        return [...Map.groupBy(failed, ({ reason }) => reason)].flatMap(([reason, same]) => {
            const own = same.flatMap(({ workload }) => pods.get(workload) ?? []);
            const what =
                same[0]?.kind === "rejected"
                    ? `could not start after a drain of ${view.goingDown.join(" and ")}`
                    : "could not be tried in a dry run";
            const found = `new pods of ${shortList(own.map(ownerLabel))} ${what} (${reason})`;
            const next = `fix that, or ${forceAdvice(own.length === 1 ? own[0] : undefined)}`;
            return own.length === 0 ? [] : [blocker(found, next)];
        });
    },
};
