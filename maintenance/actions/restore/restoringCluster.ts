import { Duration } from "../../../model/duration";
import { inventoryHosts, type ClusterInventory, type InventoryHost } from "../../../model/inventory";
import { StoredFormatError } from "../../../model/storedFormat";
import type { RestoreChanges, RestoreReadings, RestoreTraces } from "../../cluster/restore";
import { underLock } from "../../command/execution";
import type { Io } from "../../base/io";
import { takeLock } from "../../engine/lock/runLockOf";
import { unreadyApiServer } from "../../adapters/host/apiServerOnHost";
import { openAccessOverSsh } from "../../adapters/kubernetes/accessOverSsh";
import { openApiCaller } from "../../adapters/kubernetes/apiCaller";
import { openRunLease } from "../../adapters/kubernetes/runRecords";
import type { Remote, Tunnels } from "../../adapters/ssh/remote";
import { bestEffortLease } from "../../engine/lock/bestEffortLease";
import { errorLine } from "../../base/errorLine";
import { LockHeldError } from "../../base/lockErrors";
import { RefusedError } from "../../base/refusedError";
import { makeRunsFolder, runsFolder } from "../../engine/journal/runFolder";
import { StopRequest } from "../../base/stopRequest";
import { refuseUnreadableLock } from "../../engine/lock/hostLock";

const API_TIMEOUT = Duration.seconds(10);

/**
 * What restores have left on every control plane and host of etcd.
 * @throws RefusedError when one does not answer: its member would go on with the old data, and be in the way of the new
 */
export async function tracesOfAll(
    subject: string,
    hosts: readonly string[],
    { traces }: Pick<RestoreReadings, "traces">,
): Promise<readonly RestoreTraces[]> {
    const answers = await Promise.allSettled(hosts.map((host) => traces(host)));
    refuseUnreadableLock(answers);
    const silent = answers.flatMap((answer) => (answer.status === "rejected" ? [errorLine(answer.reason)] : []));
    if (silent.length > 0) {
        const next =
            "nothing was changed; every host with a member of etcd or an API server is needed: bring them back, then run again";
        throw new RefusedError(subject, silent, next);
    }
    return answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
}

/** Control planes whose API servers are ready, without an error for those that are not. */
export async function servingHosts(remote: Remote, inventory: ClusterInventory): Promise<readonly InventoryHost[]> {
    const hosts = inventoryHosts(inventory, "control-plane");
    const why = await Promise.all(hosts.map((host) => unreadyApiServer(remote, host).catch(errorLine)));
    return hosts.filter((_, index) => why[index] === "");
}

interface Beside {
    readonly remote: Remote & Tunnels;
    readonly inventory: ClusterInventory;
    readonly runId: string;
    /** For recovery commands: neither a stopped run nor a Lease that cannot be read stops them. */
    readonly borrows?: boolean;
}

/**
 * Does something while no other maintenance can start, as far as the API can ensure that: the Lease is stored there. The API may be what
 * needs repair, so only a run that holds the Lease stops a recovery. Any other failure is a warning, and the host locks must keep others out.
 * @throws LockHeldError while another run is in progress
 */
export async function besideNoRun<T>(
    { remote, inventory, runId, borrows = false }: Beside,
    io: Io,
    work: () => Promise<T>,
): Promise<T> {
    const [first, ...others] = await servingHosts(remote, inventory);
    if (first === undefined) return work();
    const warn = (error: unknown): undefined =>
        void io.stderr.write(
            `quorate: warning: cannot take the maintenance Lease (${errorLine(error)}); continuing without it, so start no other maintenance meanwhile\n`,
        );
    const continueWithout = (error: unknown): undefined => {
        // A Lease of a newer quorate may be a live run's.
        if (!borrows || error instanceof LockHeldError || error instanceof StoredFormatError) throw error;
        return warn(error);
    };
    const access = await openAccessOverSsh(remote, [first, ...others]).catch(continueWithout);
    if (access === undefined) return work();
    try {
        const runs = runsFolder(inventory.clusterName, io.environment);
        makeRunsFolder(runs);
        const store = bestEffortLease(openRunLease(openApiCaller(access, access.forwards, API_TIMEOUT)), warn);
        const purpose = { runId, runs, isNew: true, borrows, stop: new StopRequest() };
        const lock = await takeLock(store, purpose, io).catch(continueWithout);
        if (lock === undefined) return await work();
        return await underLock(lock, async () => {
            try {
                return await work();
            } finally {
                await lock.release(Duration.seconds(5)).catch(() => undefined);
            }
        });
    } finally {
        access.close();
    }
}

export type RestorePorts = RestoreReadings & RestoreChanges;
