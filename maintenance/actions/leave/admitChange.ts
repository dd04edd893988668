import { type ClusterInventory, inventoryBalancers } from "../../../model/inventory";
import type { ChangeRequest, LeavingHost } from "../../../model/leaveRequest";
import { HostKeyError, type RemoteHost, UnreachableError } from "../../adapters/ssh/remote";
import { RefusedError } from "../../base/errors";
import type { Io } from "../../base/io";
import { StopRequest } from "../../base/stopRequest";
import { ClusterLock } from "../../engine/lock/clusterLock";
import { refuseHostLock } from "../../engine/lock/hostLock";
import type { AddressChanges } from "../../ports/address";
import { drainedText, type DrainRecord, type DrainStore } from "../../ports/drains";
import { CHANGE_RUN, type RunLease } from "../../ports/runStore";
import type { NodeReadings } from "../../ports/nodes";
import type { StoredRestoreState } from "../../ports/restore";
import type { ReadStoredState } from "./hostState";
import { ownership } from "./ownership";
import { type Serving, type ServingReadings, awaitServing, type WaitContext } from "./servingControlPlanes";

/** Access to a cluster through its control planes. */
export interface ChangedCluster {
    readonly lease: RunLease;
    /** The inventory of the last `pulumi up`; undefined if none is recorded yet. */
    readonly recorded: ClusterInventory | undefined;
    readonly drains: Pick<DrainStore, "read">;
    readonly nodes: Pick<NodeReadings, "list">;
    virtualAddress(inventory: ClusterInventory): Pick<AddressChanges, "retire">;
}

/** Read-only queries that precede any change. */
export interface ChangeReadings extends ServingReadings {
    /** Reads the files that restores have left on an etcd host or a control plane. */
    readonly restores: (host: LeavingHost) => Promise<StoredRestoreState>;
    reach(serving: Serving): Promise<ChangedCluster>;
}

/**
 * Runs before the steps of `pulumi up` that change load balancers or control planes. Load balancers that are being
 * removed first hand the VIP to one that stays: new ones do not receive their VRRP advertisements, and would claim the
 * VIP too. Does nothing if the cluster does not exist yet or no API server responds, since `pulumi up` may be the fix.
 * @throws LockHeldError during other maintenance or a restore, including an interrupted one
 * @throws RefusedError while a control plane or etcd host is drained, or if no load balancer can hold the VIP meanwhile
 */
export async function admitChange(
    request: ChangeRequest,
    readings: ChangeReadings,
    { clock, stop, progress }: WaitContext & { readonly stop: StopRequest },
    io: Io,
): Promise<void> {
    const hosts = [...request.controlPlanes, ...request.etcdHosts];
    const refuse = () => refuseHostLock(hosts, async (host) => (await readings.restores(host)).claim);
    await refuse();
    const { isNew, serving } = await awaitServing(request, readings, { clock, progress }, (seen) => !seen.isNew);
    if (isNew) return;
    if (serving === undefined) {
        progress.warn("no API server can tell whether the cluster is under maintenance; `pulumi up` continues");
        return;
    }
    const { lease, recorded, drains, virtualAddress } = await readings.reach(serving);
    const holder = { clusterName: request.cluster.name, runId: CHANGE_RUN, isNew: true };
    const lock = new ClusterLock({ kind: "up", lease, refuseHostLock: refuse }, holder, { io, stop });
    await lock.hold(async () => {
        refuseDrainedServers(hosts, recorded, await drains.read());
        const leaving = recorded ? await leavingBalancers(recorded, request, readings.storedState) : [];
        if (recorded === undefined || leaving.length === 0) return;
        progress.report(`moving the VIP to a load balancer that stays: ${leaving.join(", ")} will be removed`);
        await lock.guard(() => virtualAddress(recorded).retire(leaving, (line) => progress.report(line)));
    });
}

/**
 * Refuses while a control plane or etcd host is drained: `pulumi up` would start its services, or restart another etcd
 * member while it is off. Removing or replacing the drained host is still allowed.
 */
function refuseDrainedServers(
    hosts: readonly LeavingHost[],
    recorded: ClusterInventory | undefined,
    drains: DrainRecord,
): void {
    for (const [name, drain] of Object.entries(drains)) {
        const [now, before] = [hosts, recorded?.hosts].map((all) => all?.find((host) => host.name === name));
        if (now === undefined || now.address !== before?.address || now.ssh.hostKey !== before.ssh.hostKey) continue;
        const next = `run \`quorate undrain ${name}\` first; if the host is permanently lost, remove or replace it in the configuration`;
        throw new RefusedError(
            "changing control planes and load balancers",
            [`${name} was ${drainedText(drain)}`],
            next,
        );
    }
}

/**
 * The names of the load balancers that still run but are no longer configured. Those that are unreachable or belong to
 * someone else are left to their own removal.
 * @param recorded the inventory of the last `pulumi up`
 * @throws RefusedError if no current one would stay: a new one does not receive their advertisements, and would claim
 * the VIP at once
 */
async function leavingBalancers(
    recorded: ClusterInventory,
    { cluster, loadBalancers }: Pick<ChangeRequest, "cluster" | "loadBalancers">,
    storedState: ReadStoredState,
): Promise<readonly string[]> {
    const before = inventoryBalancers(recorded);
    const removed = before.filter(({ name }) => !loadBalancers.includes(name));
    const isOurs = async (host: RemoteHost) => ownership(host, await storedState(host), cluster).kind === "ours";
    const ifLost = (error: unknown): false => {
        if (error instanceof UnreachableError || error instanceof HostKeyError) return false;
        throw error;
    };
    const serve = await Promise.all(removed.map((host) => isOurs(host).catch(ifLost)));
    const leaving = removed.filter((_, index) => serve[index]).map(({ name }) => name);
    if (leaving.length === 0 || removed.length < before.length) return leaving;
    throw new RefusedError(
        "replacement of all load balancers at once",
        [`${leaving.join(" and ")} would keep the VIP until the new ones are there, and these would take it, too`],
        "keep one of them in `hosts`, and replace it with the next `pulumi up`",
    );
}
