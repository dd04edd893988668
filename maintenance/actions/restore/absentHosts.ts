import { type ClusterInventory, hasMember, inventoryHosts } from "../../../model/inventory";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { errorLine, RefusedError } from "../../base/errors";
import { onAllHosts } from "../../base/concurrently";
import type { Phase } from "../../base/phase";
import { isHealthyVoter } from "../../ports/etcd";
import { fenceCommandFor } from "../../ports/power";
import { type RecoveryPorts, servingHosts } from "../../ports/recoveryPorts";
import { absentHostsOf, type RestoreLock } from "../../ports/restore";
import { remediesFor } from "../../ports/distributions/distribution";
import type { LockState } from "../../engine/lock/hostLock";
import type { SshCluster } from "../../engine/session";
import { restartMember, type SwapSettings } from "../../phases/etcd/swapData";
import type { RecoveryContext, Scope } from "../../phases/hostScope";

// A restore without some control planes or etcd hosts, which are off. Their members are first removed from the current
// cluster, and are not in the restored one. So whenever such a host boots, its member is in no quorum, its API server
// cannot fill its caches, and health checks keep it out of the load balancers.

/** The part of a restore's settings that concerns hosts that are off. */
export interface AbsentHosts {
    readonly absent: readonly string[];
    /** Whether a member has staged its data, which implies that the absent members are removed. */
    readonly hasStaged: boolean;
}

/**
 * The unreachable hosts that a restore leaves out. An interrupted restore keeps its choice, which is in the staged data.
 * @throws RefusedError for any other unreachable host, which would keep serving the old data if it is alive
 */
export async function findAbsentHosts(
    subject: string,
    { inventory, recovery: ports }: SshCluster,
    { failures }: LockState,
    interrupted: RestoreLock | undefined,
): Promise<readonly string[]> {
    const require = (absent: readonly string[], advice: (host: string) => string): readonly string[] => {
        const missing = [...failures.keys()].filter((host) => !absent.includes(host));
        if (missing.length === 0) return absent;
        const next = `nothing was changed; bring ${missing.join(", ")} back, or ${[...new Set(missing.map(advice))].join(", and ")}`;
        throw new RefusedError(
            subject,
            missing.map((host) => errorLine(failures.get(host))),
            next,
        );
    };
    const replace = () => remediesFor(inventory).replaceLostHosts;
    if (interrupted !== undefined) return require(absentHostsOf(interrupted), replace);
    const unreachable = [...failures.keys()];
    if (unreachable.length === 0 || !canSpare(inventory, unreachable)) return require([], replace);
    if ((await servingHosts(inventory, ports)).length > 0) {
        const drains = await ports.drains();
        return require(unreachable.filter((host) => drains[host]?.fence?.stage === "off"), (host) =>
            `run \`${fenceCommandFor(inventoryHost(inventory, host))}\` to restore without ${host}`);
    }
    // A fence needs the API. Without it, the operator gives a host up by removing its member.
    const view = await ports.etcd.view().catch(() => undefined);
    if (view === undefined) return require([], replace);
    return require(unreachable.filter((name) => !view.members.some(({ host }) => host === name)), (host) =>
        `turn ${host} off and run ${remediesFor(inventory).removeMember(host)} to restore without it`);
}

/** Whether most etcd members and an API server remain without these hosts. */
function canSpare(inventory: ClusterInventory, hosts: readonly string[]): boolean {
    const members = hosts.filter((host) => hasMember(inventory, host));
    const servers = inventoryHosts(inventory, "control-plane").filter(({ name }) => !hosts.includes(name));
    return members.length * 2 < inventory.etcd.members.length && servers.length > 0;
}

/** Has no rollback: a host that has missed a restore gets a new member in any case. */
export const removeAbsentMembers: Phase<
    Scope<RecoveryContext<AbsentHosts & SwapSettings & { readonly isResumed: boolean }>>
> = {
    name: "remove-absent",
    purpose: "change",
    title: () => "remove the etcd members of hosts that are off",
    shouldRun: ({ inventory, settings }) =>
        !settings.hasStaged && settings.absent.some((host) => hasMember(inventory, host)),
    async run(scope) {
        const { settings, ports } = scope;
        // An interrupted rollback may have left the members stopped, with their previous data.
        if (settings.isResumed && !(await ports.etcd.view().catch(() => undefined)))
            await onAllHosts(settings.members, (host) => restartMember(scope, host));
        const members = (await ports.etcd.view()).members.filter(({ host }) => settings.absent.includes(host));
        const running = members.filter(isHealthyVoter).map(({ host }) => `the etcd member of ${host} is running`);
        const next = "no member was touched; start a new restore once SSH reaches that host, or it is off";
        if (running.length > 0) throw new RefusedError("restore", running, next);
        for (const { host } of members) await ports.etcd.removeMember(host);
    },
};

/** The lines of a restore's plan about the hosts that it leaves out. */
export function absentPlanLines(inventory: ClusterInventory, absent: readonly string[]): string[] {
    const removal = " Its etcd member is removed first, so that its data is never served again.";
    return absent.map((host) => `${host} is off, and is left out.${hasMember(inventory, host) ? removal : ""}`);
}

/** How each host that was left out returns. The record of its fence is lost if no API server could save it. */
export async function returnAdvice(
    inventory: ClusterInventory,
    ports: Pick<RecoveryPorts, "drains">,
    absent: readonly string[],
): Promise<string[]> {
    const drains = absent.length === 0 ? {} : await ports.drains();
    return absent.flatMap((host) => {
        if (Object.hasOwn(drains, host)) return `after the repair of ${host}, run \`quorate undrain ${host}\``;
        return hasMember(inventory, host) ? `when ${host} is back, ${remediesFor(inventory).replaceMember(host)}` : [];
    });
}
