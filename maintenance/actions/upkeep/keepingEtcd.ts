import { inventoryMembers } from "../../../model/inventory";
import { StoredFormatError } from "../../../model/storedFormat";
import { settableBalancers } from "../../cluster/balancers";
import type { RestoreTraces } from "../../cluster/restore";
import type { HostsOfCluster } from "../../command/hostsOfCluster";
import type { Io } from "../../base/io";
import { isDeadHere } from "../../engine/lock/runLockOf";
import { openEtcdControl } from "../../adapters/etcd/etcdControl";
import { openEtcd } from "../../adapters/etcd/etcdctl";
import { openEtcdUpkeep } from "../../adapters/etcd/upkeepControl";
import { openRestoreControl } from "../../adapters/host/restoreControl";
import { openBalancers } from "../../adapters/openBalancers";
import { refuseMissingHook } from "../../adapters/ownBalancer/refuseMissingHook";
import { systemClock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { RefusedError } from "../../base/refusedError";
import { StopRequest } from "../../base/stopRequest";
import { claimAll, refuseAfterOther, refuseBeside, standingClaim } from "../../engine/lock/hostLock";
import { newClaim, runOf } from "../restore/restoring";
import { besideNoRun } from "../restore/restoringCluster";
import { together } from "../../base/onAllHosts";
import type { EtcdUpkeepOptions } from "./etcdUpkeepCommands";
import type { Keeping } from "./keeping";

/** etcd over SSH alone. What is done is told in lines of standard error. */
export function openKeeping({ inventory, remote }: HostsOfCluster, { stderr }: Io): Keeping {
    return {
        inventory,
        etcd: openEtcdControl(openEtcd(remote), inventory, systemClock),
        upkeep: openEtcdUpkeep(remote, inventory),
        balancers: openBalancers(remote, inventory),
        clock: systemClock,
        report: (line) => stderr.write(`quorate: ${line}\n`),
    };
}

/** What changes etcd's data and leaves nothing half done: after one that was killed any of them may go on. */
const COMMANDS = ["quorate etcd defrag", "quorate etcd compact", "quorate etcd repair"] as const;

/** Who changes etcd's data. */
export interface Upkeep {
    readonly command: (typeof COMMANDS)[number];
    /** Whether it must go on beside a run that has stopped half-way, which may be why that has stopped. */
    readonly borrows?: boolean;
}

/**
 * Changes etcd while nobody else does, nor takes hosts out, nor restores.
 * @param work given what throws once a signal has asked for an end
 * @throws LockHeldError, RefusedError before anything is changed
 */
export async function changeEtcd<T>(
    cluster: HostsOfCluster,
    { command, borrows = false }: Upkeep,
    { timeout, takeOver }: EtcdUpkeepOptions,
    io: Io,
    work: (keeping: Keeping, check: () => void) => Promise<T>,
): Promise<T> {
    const { inventory, remote } = cluster;
    refuseMissingHook(command, inventory);
    const claims = openRestoreControl(remote, { inventory, clock: systemClock, timeout });
    const { hosts, traces } = await reached(command, inventoryMembers(inventory), claims.traces);
    const standing = standingClaim(traces);
    if (standing !== undefined) {
        refuseBeside(standing, isDeadHere, takeOver);
        if (!COMMANDS.some((own) => own === standing.snapshot)) refuseAfterOther(command, standing, command);
    }
    const keeping = openKeeping(cluster, io);
    const claim = newClaim(command);
    const stop = new StopRequest();
    io.onInterrupt?.(
        () => {
            keeping.report("stopping before the next member");
            stop.ask("stopped by a signal; run the same command again to go on");
        },
        () => keeping.report("ending now leaves a member to itself; run the same command again to go on"),
    );
    return besideNoRun({ ...cluster, runId: runOf(claim), borrows }, io, async () => {
        await claimAll(hosts, claim, standing, claims);
        try {
            if (standing !== undefined) await putBack(hosts, keeping);
            return await work(keeping, () => stop.check());
        } finally {
            await together(hosts, (host) => claims.release(host, claim)).catch(() => undefined);
        }
    });
}

/** A command that was killed may have kept API requests from a host. */
async function putBack(hosts: readonly string[], { inventory, balancers, report }: Keeping): Promise<void> {
    if (settableBalancers(inventory).length === 0) return;
    await together(hosts, (host) => balancers.setApi(host, "ready")).catch((error: unknown) =>
        report(errorLine(error)),
    );
}

/** Hosts with members that answer, and what stands there. @throws RefusedError when they are not most of them */
async function reached(
    subject: string,
    all: readonly { readonly name: string }[],
    tracesOf: (host: string) => Promise<RestoreTraces>,
): Promise<{ readonly hosts: readonly string[]; readonly traces: readonly RestoreTraces[] }> {
    const silent: string[] = [];
    const heard = await Promise.all(
        all.map(async ({ name }) => {
            try {
                return [{ host: name, traces: await tracesOf(name) }];
            } catch (error) {
                if (error instanceof StoredFormatError) throw error;
                silent.push(errorLine(error));
                return [];
            }
        }),
    );
    const answers = heard.flat();
    if (answers.length * 2 <= all.length)
        throw new RefusedError(subject, silent, "nothing was changed; most hosts with members must answer SSH");
    return { hosts: answers.map(({ host }) => host), traces: answers.map(({ traces }) => traces) };
}
