import { type Check, type Finding, withSeverity } from "../../base/check";
import { DISRUPTION, GATE, PODS, WARNINGS } from "../../checks/checks";
import { overriddenBudgets } from "../../drain/checks/evictions";
import { knownFaults } from "../../drain/checks/faults";
import { withoutSurging } from "../../drain/checks/singlePods";
import { evaluate } from "../../checks/evaluate";
import { drainedHosts, type Plan, plannedHosts, type Step } from "../../engine/plan";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import type { DisruptionSettings } from "../../phases/hostScope";
import type { PreflightCheck } from "./check";
import { withoutForced } from "../../drain/checks/forced";
import { consentOf } from "../../drain/checks/losses";

/** The cluster tolerates each step of the plan, and the pods of the drained nodes can move. */
export const clusterHealth: PreflightCheck = {
    name: "the cluster's health",
    evaluate: ({ drains, plan, facts, inventory, settings, runId }) =>
        drains
            ? disruptionFindings(plan, withoutForced(facts, consentOf({ inventory, settings })), { ...settings, runId })
            : [],
};

/** Evaluates the pure checks for each step. A step that runs another sequence than that of its role evicts no pod. */
export function disruptionFindings(
    plan: Plan,
    gathered: DisruptionFacts,
    { policy, surge, runId }: Pick<DisruptionSettings, "policy" | "surge"> & { readonly runId: string },
): Finding[] {
    const facts = { ...(surge ? withoutSurging(gathered) : gathered), runId };
    const health = drainedHosts(plan).length === 0 ? [] : facts.health;
    // The hosts of one step are out of service together, while those of all other steps are in service.
    const perStep = (steps: readonly Step[], checks: readonly Check<DisruptionFacts>[]): Finding[] =>
        steps.flatMap(({ hosts }) => evaluate(checks, { ...facts, health, goingDown: hosts, allowsDowntime: true }));
    const overall = (steps: readonly Step[], checks: readonly Check<DisruptionFacts>[]): Finding[] =>
        evaluate(checks, { ...facts, goingDown: plannedHosts({ steps }) });
    const draining = plan.steps.filter(({ role, sequence = role }) => sequence === role);
    const inPlace = plan.steps.filter((step) => !draining.includes(step));
    // With `force`, blocked pods are deleted, pods without capacity wait, and the run may be meant to fix what is unhealthy.
    const overridden = policy === "force" ? PODS : [];
    const required = DISRUPTION.filter((check) => !overridden.includes(check));
    return [
        ...withSeverity("problem", [...perStep(draining, required), ...perStep(inPlace, GATE)]),
        ...withSeverity("warning", [
            ...perStep(draining, overridden),
            ...(inPlace.length > 0 ? overall(plan.steps, [knownFaults]) : []),
            ...overall(draining, [...WARNINGS, ...(policy === "force" ? [overriddenBudgets] : [])]),
        ]),
    ];
}
