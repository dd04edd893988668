import type { ClusterInventory } from "../../../model/inventory";
import type { ChangeRequest, LeavingHost } from "../../../model/leaveRequest";
import type { AddressChanges } from "../../cluster/address";
import type { RestoreTraces } from "../../cluster/restore";
import { underLock } from "../../command/execution";
import type { Io } from "../../base/io";
import type { HostProgress } from "../../phases/hostScope";
import type { Clock } from "../../base/clock";
import { runsFolder } from "../../engine/journal/runFolder";
import type { RunLease } from "../../cluster/runStore";
import type { StopRequest } from "../../base/stopRequest";
import { CHANGE_RUN } from "../../cluster/upRun";
import { refuseWhileClaimed } from "../../engine/lock/hostLock";
import { leavingBalancers } from "./leavingBalancers";
import { type ServingLooks, servingSoon } from "./servingControlPlanes";
import { takeTurn } from "./upTurn";

/** A cluster as it is reached through its control planes. */
export interface ChangedCluster {
    readonly lease: RunLease;
    /** As the last `pulumi up` left it; undefined when none has recorded it yet. */
    readonly recorded: ClusterInventory | undefined;
    virtualAddress(inventory: ClusterInventory): Pick<AddressChanges, "retire">;
}

/** What is looked at before anything is changed. */
export interface ChangeLooks extends ServingLooks {
    /** What restores have left on a host with a member of etcd, or an API server. */
    readonly restores: (host: LeavingHost) => Promise<RestoreTraces>;
    reach(serving: readonly [LeavingHost, ...LeavingHost[]]): Promise<ChangedCluster>;
}

/**
 * Comes before the steps of `pulumi up` that change balancers or control planes. Balancers that are configured no more give the virtual
 * address to one that stays first: new ones do not hear them, and would take it, too. A cluster that is not there yet, or has no API
 * server left that could say anything, is passed over: `pulumi up` may be what brings it.
 * @throws LockHeldError while a run of other maintenance is under way, or a restore, which broke off maybe
 * @throws RefusedError when no load balancer could have the virtual address meanwhile
 */
export async function admitChange(
    request: ChangeRequest,
    looks: ChangeLooks,
    { clock, stop, progress }: { readonly clock: Clock; readonly stop: StopRequest; readonly progress: HostProgress },
    io: Io,
): Promise<void> {
    await refuseWhileClaimed([...request.controlPlanes, ...request.etcdHosts], looks.restores);
    const { isNew, serving } = await servingSoon(request, looks, { clock, progress }, (seen) => !seen.isNew);
    const [first, ...others] = serving;
    if (isNew) return;
    if (first === undefined) {
        progress.warn("nobody tells whether the cluster is under maintenance; `pulumi up` goes on");
        return;
    }
    const { lease, recorded, virtualAddress } = await looks.reach([first, ...others]);
    const runs = runsFolder(request.cluster.name, io.environment);
    const lock = await takeTurn(lease, { runId: CHANGE_RUN, runs, isNew: true, stop }, io);
    await underLock(lock, async () => {
        try {
            const leaving = recorded ? await leavingBalancers(recorded, request, looks.traces) : [];
            if (recorded === undefined || leaving.length === 0) return;
            progress.report(`see that another load balancer has the virtual address: ${leaving.join(", ")} will leave`);
            await lock.guard(() => virtualAddress(recorded).retire(leaving, (line) => progress.report(line)));
        } finally {
            // Where it cannot be given up, others take it when it has been silent for long enough.
            await lock.release().catch(() => undefined);
        }
    });
}
