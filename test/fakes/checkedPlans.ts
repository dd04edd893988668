import { planCerts } from "../../maintenance/actions/certs/planCerts";
import { planReboot } from "../../maintenance/actions/reboot/planReboot";
import { findingLines } from "../../maintenance/base/check";
import type { Planned } from "../../maintenance/rolling/preflight/check";
import { disruptionFindings } from "../../maintenance/rolling/preflight/clusterHealth";

/**
 * Combines a planner's result with other findings, as the CLI does: throws a refusal, or returns the plan with its
 * warnings.
 */
export function checked<P extends Planned>({ findings, ...planned }: P, more: Planned["findings"] = []) {
    const all = [...findings, ...more];
    const blockers = findingLines(all.filter(({ severity }) => severity === "problem"));
    return blockers.length > 0
        ? ({ kind: "refused", blockers } as const)
        : ({ kind: "plan", ...planned, warnings: findingLines(all) } as const);
}

/** Plans a reboot, and evaluates the pure checks of the preflight. */
export function checkedReboot(...[facts, options]: Parameters<typeof planReboot>) {
    const planned = planReboot(facts, options);
    return checked(planned, disruptionFindings(planned.plan, facts, options));
}

/** Like {@link checkedReboot}, for a certificate renewal, whose planner evaluates those checks itself. */
export function checkedRenewal(...args: Parameters<typeof planCerts>) {
    return checked(planCerts(...args));
}
