import { hasMember } from "../../../model/inventory";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import type { Io } from "../../base/io";
import { lockedCommand } from "../../ports/restore";
import type { Action } from "../../engine/action";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import type { RollingContext } from "../../phases/hostScope";
import { knownDrains, withoutDrained } from "../../rolling/drained";
import { deadHostJob, type DeadHostRequest } from "./deadHostJob";
import { REPAIR_HOST } from "./repair";
import { isOutOfRotation } from "./undrain";
import { awaitHost } from "./undrainPhases";

// The return of a host whose etcd member was removed while it was out of service, as by a restore or a recovery.

/** Whether a host that is out of service needs a new etcd member, or the rest of an interrupted replacement. */
export async function needsNewMember(cluster: MaintenanceCluster, host: string): Promise<boolean> {
    if (!hasMember(cluster.inventory, host)) return false;
    // Without the API or etcd's quorum, the return itself says what is wrong.
    const drains = await knownDrains(cluster);
    const serving = withoutDrained(cluster, drains).ports(undefined, () => undefined);
    if (!Object.hasOwn(drains, host) && !(await isOutOfRotation(serving, host))) return false;
    const view = await serving.etcd.view().catch(() => undefined);
    if (view === undefined) return false;
    if (!view.members.some((member) => member.host === host && !member.learner)) return true;
    const { hosts } = cluster.ports(undefined, () => undefined);
    const lock = await hosts.hostLock(host).catch(() => undefined);
    return lock !== undefined && lockedCommand(lock) === `quorate etcd replace ${host}`;
}

/** Lifts the host's fence and waits for it to boot. Its plan describes the whole return. @throws ConfigError */
export function powerOnJob(
    cluster: MaintenanceCluster,
    verb: "undrain" | "repair",
    name: string,
    request: DeadHostRequest,
    io: Io,
): Job<RollingContext> {
    const command = `quorate ${verb}`;
    return deadHostJob(cluster, command, name, request, io, ({ serving, settings, warn }) => {
        const { inventory } = serving;
        const { role } = inventoryHost(inventory, name);
        const action: Action = {
            ...REPAIR_HOST,
            ...{ noun: "return", command, resumeCommand: `${command} ${name}` },
            sequences: { [role]: { away: [], change: awaitHost, back: [], rollback: "always" } },
            summary: (outcome) =>
                outcome.kind === "finished"
                    ? `${name} is running`
                    : `${outcome.why}; ${name} stays out of service; once it is fixed, run \`quorate undrain ${name}\``,
        };
        return Promise.resolve({
            action,
            context: { inventory, ports: serving.ports(settings.route, warn), settings },
            plan: { steps: [{ role, hosts: [name] }], skipped: [] },
            heading: "Would return to service:",
            text: `${name} (${role}): turn it on if it is off, set its outdated data aside, add it as a new etcd member, verify it, and return it to service`,
        });
    });
}
