import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import type { Io } from "../../base/io";
import type { Action, HostSequence } from "../../engine/action";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import type { RollingContext } from "../../phases/hostScope";
import { deadHostJob, type DeadHostRequest, withFencedPorts } from "./deadHostJob";
import { baselineFor } from "./undrain";
import { awaitHost, forget, UNDRAIN_SEQUENCES } from "./undrainPhases";

/**
 * For a host that a stopped run has taken out of service: only waits for it and clears its record. `quorate resume`
 * then verifies it.
 */
const FOR_STOPPED_RUN: HostSequence = { away: [[awaitHost]], change: forget, back: [], rollback: "before-change" };

/** The second half of `quorate repair`: an undrain without a journal, so that a killed one leaves no lock behind. */
export const REPAIR_HOST: Action = {
    name: "repair",
    noun: "repair",
    command: "quorate repair",
    resumeCommand: "quorate repair",
    sequences: UNDRAIN_SEQUENCES,
    equip: withFencedPorts,
};

/** Turns a fenced host on, and returns it to service. @throws ConfigError for an unknown host */
export function returnJob(
    cluster: MaintenanceCluster,
    name: string,
    request: DeadHostRequest,
    io: Io,
): Job<RollingContext> {
    return deadHostJob(cluster, REPAIR_HOST.command, name, request, io, async (found) => {
        const { serving, drains, stoppedRun, warn } = found;
        const { inventory } = serving;
        const { role } = inventoryHost(inventory, name);
        const context = { inventory, ports: serving.ports(found.settings.route, warn), settings: found.settings };
        const entry = drains[name];
        const baseline = entry && (await baselineFor(context, name, entry));
        const returned = stoppedRun
            ? `${name} is running again; \`quorate resume\` verifies it, and continues run ${stoppedRun}`
            : `${name} is back in service`;
        const retry = `${name} stays out of service; ${stoppedRun ? "`quorate resume` continues without it; " : ""}once it is fixed, run \`quorate undrain ${name}\``;
        const action: Action = {
            ...REPAIR_HOST,
            ...(stoppedRun && { sequences: { [role]: FOR_STOPPED_RUN } }),
            summary: (outcome) => (outcome.kind === "finished" ? returned : `${outcome.why}; ${retry}`),
        };
        return {
            action,
            context: { ...context, settings: { ...context.settings, baseline } },
            plan: { steps: entry ? [{ role, hosts: [name] }] : [], skipped: [] },
            heading: "Would repair:",
            text: entry ? `${name} (${role}): verify it, and return it to service` : `${name} is already in service.`,
        };
    });
}
