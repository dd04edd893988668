import { ConfigError } from "../../../model/configError";
import { inventoryHosts, inventoryMembers } from "../../../model/inventory";
import type { RestoreClaim, RestoreTraces } from "../../cluster/restore";
import { restoreId } from "../../cluster/restoreRevision";
import { missingKeyError, readAgeKeyFile } from "../../command/ageKeyFile";
import { askToBegin } from "../../command/agreement";
import { dataFormat } from "../../command/commonOptions";
import { EXIT } from "../../base/exitCodes";
import { finishAtSignal } from "../../command/finishAtSignal";
import type { Io } from "../../base/io";
import { withProgress } from "../../report/progressLine";
import { isDeadHere } from "../../engine/lock/runLockOf";
import { openEtcdControl } from "../../adapters/etcd/etcdControl";
import { openEtcd } from "../../adapters/etcd/etcdctl";
import { openRestoreControl } from "../../adapters/host/restoreControl";
import { RemoteError } from "../../adapters/ssh/remote";
import { dataText } from "../../report/dataText";
import { restorePlanText } from "../../report/restoreText";
import { systemClock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { RefusedError } from "../../base/refusedError";
import { StopRequest } from "../../base/stopRequest";
import { withSnapshots } from "../../command/hostsOfCluster";
import { claimAll, refuseBeside, refuseAfterOther, standingClaim } from "../../engine/lock/hostLock";
import { exchange, PutBackError } from "./exchange";
import { snapshotOfFormer } from "./formerData";
import { adoptOwn, leaveOtherKeys } from "./otherCluster";
import type { RestoreOptions } from "./restoreCommand";
import { refuseExternalEtcd } from "./refuseExternalEtcd";
import { refuseUnknownMembers } from "./refuseUnknownMembers";
import { lookInside, type Looked } from "./restoreLook";
import { newClaim, runOf, UNDO, type Restoring } from "./restoring";
import { besideNoRun, servingHosts, tracesOfAll } from "./restoringCluster";
import { settleRestored } from "./settleRestored";
import { together } from "../../base/onAllHosts";
import { undoRestore } from "./undoRestore";

const BY_HAND =
    "nothing was changed; what can be saved as objects comes over with `quorate export` and `quorate import`";
const KEPT =
    "nothing was changed; etcd's data of before lies as /var/lib/etcd/before-ID on its hosts; restore a snapshot of then";
const STANDS = `the restore that broke off still stands: mend this and run again, or run \`quorate restore ${UNDO}\``;

/**
 * Restores a snapshot, or undoes the last restore; returns the exit status.
 * @throws ConfigError, LockHeldError
 * @throws RefusedError before any member is touched
 */
export function runRestore(name: string | undefined, options: RestoreOptions, io: Io): Promise<number> {
    if ((name === undefined) !== options.undo) {
        const message = options.undo
            ? "takes no snapshot; leave the name out"
            : "is missing; `quorate snapshot list` prints all names";
        throw new ConfigError("command line", [{ path: options.undo ? "--undo" : "snapshot", message }]);
    }
    if (options.key === undefined && !options.undo) throw missingKeyError();
    const identities = options.key === undefined ? undefined : readAgeKeyFile(options.key);
    return withSnapshots(options, io, (cluster, remote) => {
        const { inventory } = cluster;
        if (options.fromCluster !== undefined)
            refuseExternalEtcd("restore of another cluster's snapshot", inventory, BY_HAND);
        const members = inventoryMembers(inventory).map((host) => host.name);
        const restoring: Restoring = {
            cluster,
            remote,
            ports: openRestoreControl(remote, { inventory, clock: systemClock, timeout: options.timeout }),
            hosts: members,
            servers: inventoryHosts(inventory, "control-plane").flatMap(({ name }) =>
                members.includes(name) ? [] : [name],
            ),
            options,
            identities,
            io,
            say: (line) => io.stderr.write(`quorate: ${line}\n`),
        };
        return name === undefined ? undo(restoring) : restore(restoring, name);
    });
}

/** What broke off is taken back; after a restore that has ended, what was there before is restored in its turn. */
async function undo(restoring: Restoring): Promise<number> {
    const traces = await tracesOfAll("undoing the last restore", everywhere(restoring), restoring.ports);
    const standing = standingClaim(traces);
    if (standing !== undefined) return undoRestore(restoring, standing, traces.slice(0, restoring.hosts.length));
    refuseExternalEtcd("undoing a restore that has ended", restoring.cluster.inventory, KEPT);
    return restore(restoring, await snapshotOfFormer(restoring, traces));
}

/** Where a claim stands. */
function everywhere({ hosts, servers }: Restoring): readonly string[] {
    return [...hosts, ...servers];
}

/** Restores a snapshot on hosts that are reached already. Returns and throws as `runRestore` does. */
export async function restore(restoring: Restoring, name: string): Promise<number> {
    const { cluster, ports, hosts, options, identities, io, remote } = restoring;
    if (identities === undefined) throw missingKeyError();
    const subject = `restore of ${name}`;
    const traces = await tracesOfAll(subject, everywhere(restoring), ports);
    const standing = brokenOff(traces, name, options);
    if (standing === undefined)
        await refuseUnknownMembers(subject, openEtcdControl(openEtcd(remote), cluster.inventory, systemClock));
    const looked = await withProgress(io, (tell) =>
        lookInside(cluster, ports, { name, identities, options, hosts }, tell),
    );
    const format = dataFormat(options);
    if (options.dryRun) {
        io.stdout.write(
            format === undefined
                ? `${restorePlanText(looked.plan, systemClock.now())}\n`
                : dataText(looked.plan, format),
        );
        return EXIT.ok;
    }
    if (!options.yes && format === undefined && io.ask)
        await askToBegin(restorePlanText(looked.plan, systemClock.now()), io.ask);
    const earlier = { ids: traces.flatMap(({ made, kept }) => [...made, ...kept]), revision: looked.revision };
    const claim = newClaim(name, standing?.id ?? restoreId(systemClock.now(), earlier));
    return besideNoRun({ remote, inventory: cluster.inventory, runId: runOf(claim), borrows: true }, io, async () => {
        const finish = () => finishAtSignal(io, "the restore", "the cluster without an API");
        // One that broke off may have ended etcd and the API servers: its claims stay until it is finished or undone.
        const back = standing === undefined ? () => forget(restoring, claim) : undefined;
        const stop = new StopRequest();
        if (back === undefined) finish();
        else stopAtSignal(restoring, stop);
        await claimAll(everywhere(restoring), claim, standing, ports);
        await makeDataOfAll(restoring, claim, looked).catch(async (error: unknown) => {
            await back?.().catch(() => undefined);
            throw new RefusedError(subject, [errorLine(error)], back === undefined ? STANDS : "no member was touched");
        });
        if (stop.reason !== undefined) await back?.();
        stop.check();
        finish();
        return putToUse(restoring, claim, looked, { isResumed: standing !== undefined });
    });
}

/** Until the data is exchanged, there is a way back. */
function stopAtSignal({ io, say }: Restoring, stop: StopRequest): void {
    io.onInterrupt?.(
        () => {
            say("stopping when the hosts have made their data; none of it is put to use");
            stop.ask("a signal before the data was exchanged; run the same command again to restore");
        },
        () => say("ending now leaves the hosts claimed; run the same command again to go on"),
    );
}

/** The broken-off restore that this one goes on with. @throws LockHeldError, RefusedError when it cannot */
function brokenOff(
    traces: readonly RestoreTraces[],
    name: string,
    { takeOver }: Pick<RestoreOptions, "takeOver">,
): RestoreClaim | undefined {
    const found = standingClaim(traces);
    if (found === undefined) return undefined;
    refuseBeside(found, isDeadHere, takeOver);
    refuseAfterOther(`restore of ${name}`, found, "quorate restore");
    if (found.snapshot === name) return found;
    const next =
        found.snapshot === UNDO
            ? `finish that with \`quorate restore ${UNDO}\``
            : `finish that with \`quorate restore ${found.snapshot}\`, or undo it with \`quorate restore ${UNDO}\``;
    throw new RefusedError(`restore of ${name}`, [`\`quorate restore ${found.snapshot}\` broke off`], next);
}

async function makeDataOfAll(
    restoring: Restoring,
    claim: RestoreClaim,
    { snapshot, place, identities, other }: Looked,
): Promise<void> {
    const { ports, hosts, io, say } = restoring;
    say("each member's host makes data of the snapshot; none is put to use yet");
    const fromOther = other !== undefined;
    const source = { id: claim.id, snapshot, place, identities, token: `restored-${claim.id}`, fromOther };
    if (fromOther) await together(hosts, (host) => ports.keepOwn(host, claim.id));
    await withProgress(io, (tell) =>
        together(hosts, (host) => ports.makeData(host, source, (line) => tell(`${host}: ${line}`))),
    );
}

/** Of a restore that has exchanged nothing. One that broke off later keeps its claim. */
async function forget({ ports, hosts, servers }: Restoring, claim: RestoreClaim): Promise<void> {
    await together(hosts, async (host) => {
        const { kept } = await ports.traces(host);
        if (kept.includes(claim.id)) return;
        await ports.giveDataBack(host, claim.id);
        await ports.release(host, claim);
    });
    await together(servers, (host) => ports.release(host, claim));
}

async function putToUse(
    restoring: Restoring,
    claim: RestoreClaim,
    looked: Looked,
    { isResumed }: { readonly isResumed: boolean },
): Promise<number> {
    const { ports, hosts, servers, io, options, say, remote, cluster } = restoring;
    const serving = (await servingHosts(remote, cluster.inventory)).map((host) => host.name);
    try {
        await together(serving, (host) => ports.keepNodes(host, claim.id));
    } catch (error) {
        say(`labels and taints will be as the snapshot has them: ${errorLine(error)}`);
    }
    const begun = systemClock.monotonic();
    const { revision } = looked.snapshot.database;
    const adoption = looked.other && { hosts, id: claim.id, revision, changes: ports, report: say };
    try {
        const beforeApi = adoption && (() => adoptOwn(adoption));
        await exchange({ hosts, servers, id: claim.id, changes: ports, beforeApi, report: say });
    } catch (error) {
        if (error instanceof PutBackError) await together(everywhere(restoring), (host) => ports.release(host, claim));
        throw error;
    }
    const awaySeconds = Math.round((systemClock.monotonic() - begun) / 1000);
    const [host = ""] = [...serving, ...servers, ...hosts];
    const settling = { inventory: cluster.inventory, ports, host, id: claim.id, looked, say };
    // Another cluster's keys must still be removed, which needs the API too.
    const isLastAttempt = isResumed && adoption === undefined;
    const problems = await settleRestored(settling).catch((error: unknown) => [refusalOf(error, isLastAttempt)]);
    if (adoption !== undefined) await leaveOtherKeys(adoption);
    await together(everywhere(restoring), (each) => ports.release(each, claim));
    const { snapshot } = looked;
    if (problems.length > 0)
        throw new Error(
            `${snapshot.name} is restored and unlocked, but ${problems.join("; ")}; check the cluster with \`quorate status\`, then keep it, restore another snapshot, or run \`quorate restore ${UNDO}\``,
        );
    const format = dataFormat(options);
    const text = `${cluster.inventory.clusterName} is as it was at ${snapshot.takenAt}; its API was away for ${awaySeconds} s\netcd's data of before is kept as /var/lib/etcd/before-${claim.id} on each host with a member; remove it when you miss nothing\n`;
    io.stdout.write(
        format === undefined ? text : dataText({ snapshot: snapshot.name, id: claim.id, awaySeconds }, format),
    );
    return EXIT.ok;
}

/**
 * Why the restored API refused the last changes. The snapshot itself may be the cause, for example with a broken webhook, and a lock that
 * stayed would refuse every other restore. A rerun still has the nodes' labels and taints, so there is one before the lock is released.
 * @throws Error while the lock is to stay
 */
function refusalOf(error: unknown, isLastAttempt: boolean): string {
    const isRefusal = error instanceof RemoteError && error.exit !== undefined;
    if (isRefusal && isLastAttempt) return `labels, taints and add-ons may be as in the snapshot: ${errorLine(error)}`;
    const next = "etcd has the snapshot's data; fix this and rerun the same command to finish the restore";
    throw new Error(`${errorLine(error)}; ${next}`, { cause: error });
}
