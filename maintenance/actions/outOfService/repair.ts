import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import type { Io } from "../../base/io";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { Action, HostSequence } from "../../engine/action";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import type { RollingContext } from "../../phases/hostScope";
import { deadHostJob, type DeadHostRequest, withGuardedPorts } from "./deadHostJob";
import { mayBeBooting } from "./powerOn";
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
    equip: withGuardedPorts,
};

/**
 * Whether a repair starts with the fence. An interrupted repair continues where it stopped. A host that was turned on
 * gets the boot timeout before an operator's repair cuts its power again; a timer never does.
 */
export async function needsFence(ports: ClusterPorts, host: string, request: DeadHostRequest): Promise<boolean> {
    const fence = (await ports.drains.read())[host]?.fence;
    if (fence === undefined) return true;
    if (fence.stage === "starting" && request.unattended) return false;
    if (fence.stage === "off" && fence.method === "operator") return false;
    if (mayBeBooting(fence, ports.clock, request.bootTimeout)) return false;
    const responds = await ports.hosts.bootId(host).then(Boolean, () => false);
    if (fence.stage === "declared") return !responds || (await ports.nodes.node(host))?.ready === false;
    if (responds) return false;
    // The fence's preflight reports an agent that fails.
    const power = await ports.power.status(host).catch(() => undefined);
    // At `off`, power means that somebody has turned the host on. At `starting`, no power means that nobody has.
    return power !== (fence.stage === "off" ? "on" : "off");
}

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
            text: entry
                ? `${name} (${role}): turn it on if it is off, wait for it to boot, verify it, and return it to service`
                : `${name} is already in service.`,
        };
    });
}
