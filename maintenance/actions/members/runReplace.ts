import { hasApiServer, inventoryHosts, inventoryMembers } from "../../../model/inventory";
import type { RestoreClaim } from "../../cluster/restore";
import { EXIT } from "../../base/exitCodes";
import { withHosts, type HostsOfCluster } from "../../command/hostsOfCluster";
import { finishAtSignal } from "../../command/finishAtSignal";
import type { Io } from "../../base/io";
import { isDeadHere } from "../../engine/lock/runLockOf";
import { openRecovery } from "../../adapters/host/recoveryControl";
import { openReplacement } from "../../adapters/host/replacementControl";
import { openRestoreControl } from "../../adapters/host/restoreControl";
import { openBalancers } from "../../adapters/openBalancers";
import { refuseMissingHook } from "../../adapters/ownBalancer/refuseMissingHook";
import { systemClock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { claimOnAny, claimOne, refuseAfterOther, refuseBeside } from "../../engine/lock/hostLock";
import { newClaim, runOf } from "../restore/restoring";
import { besideNoRun, type RestorePorts } from "../restore/restoringCluster";
import { askAgain } from "./askAgain";
import type { ReplaceOptions } from "./etcdMembersCommand";
import { mayBegin, openMembers, refuseOthers } from "./membersOfCluster";
import { planReplacement, type ReplacementWish } from "./planReplacement";
import { replaceMember, type Replacing } from "./replaceMember";

export const REPLACE = "quorate etcd replace";

/** Begins the member of a host anew from the others; returns the exit status. @throws RefusedError, LockHeldError, ConfigError */
export function runReplace(host: string, options: ReplaceOptions, io: Io): Promise<number> {
    return withHosts(options, io, async (cluster) => {
        refuseOthers(cluster.inventory, host);
        if (hasApiServer(cluster.inventory, host)) refuseMissingHook(REPLACE, cluster.inventory);
        const restore = openRestoreControl(cluster.remote, {
            inventory: cluster.inventory,
            clock: systemClock,
            timeout: options.timeout,
        });
        const standing = await brokenOff(cluster, host, restore, options);
        const replacement = openReplacement(cluster.remote, cluster.inventory);
        const traces = standing && (await replacement.traces(host, standing.id));
        const hasNewMember = traces?.begun === true;
        const wish = { host, isUnderWay: standing !== undefined, hasNewMember, evenHealthy: options.evenHealthy };
        const check = async () => {
            planReplacement(await openMembers(cluster).etcd.view(), wish);
            if (traces?.aside !== true) await replacement.checkRoom(host);
        };
        await check();
        const away = hasApiServer(cluster.inventory, host) ? " Its API server is away meanwhile." : "";
        const text = `Would begin the etcd member of ${host} anew from the others.${away} Its data is kept on the host.`;
        if (await mayBegin(text, options, io)) await replaceOn(cluster, wish, { restore, standing, check, io });
        return EXIT.ok;
    });
}

/** The replacement of this host's member that broke off. @throws LockHeldError, RefusedError beside anything else, wherever it stands */
async function brokenOff(
    { inventory }: HostsOfCluster,
    host: string,
    { traces }: Pick<RestorePorts, "traces">,
    { takeOver }: Pick<ReplaceOptions, "takeOver">,
): Promise<RestoreClaim | undefined> {
    const hosts = inventoryMembers(inventory);
    const claim = await claimOnAny(hosts, ({ name }) => traces(name));
    if (claim === undefined) return undefined;
    refuseBeside(claim, isDeadHere, takeOver);
    refuseAfterOther(`replacement of the etcd member of ${host}`, claim, commandFor(host));
    return claim;
}

function commandFor(host: string): string {
    return `${REPLACE} ${host}`;
}

interface Under {
    readonly restore: RestorePorts;
    readonly standing: RestoreClaim | undefined;
    /** A person may have taken long to agree, and another member have died meanwhile. */
    readonly check: () => Promise<void>;
    readonly io: Io;
}

async function replaceOn(
    cluster: HostsOfCluster,
    { host, hasNewMember }: ReplacementWish,
    { restore, standing, check, io }: Under,
): Promise<void> {
    const isListed = (await openMembers(cluster).etcd.view()).members.some((member) => member.host === host);
    // What had begun and was taken out since has data that no member can use.
    const isVoid = hasNewMember && !isListed;
    const claim = newClaim(commandFor(host), isVoid ? undefined : standing?.id);
    const others = inventoryMembers(cluster.inventory).flatMap(({ name }) => (name === host ? [] : [name]));
    await besideNoRun({ ...cluster, runId: runOf(claim), borrows: true }, io, async () => {
        finishAtSignal(io, "the replacement", `${host} without a member`);
        await claimOne({ host, others, claim, instead: standing, check }, restore);
        await replaceMemberOn(cluster, { host, id: claim.id, servers: restore }, io);
        await restore.release(host, claim);
    });
}

/** Replaces it, whoever has ordered that, and says what it does. */
export async function replaceMemberOn(
    { inventory, remote }: HostsOfCluster,
    replacing: Pick<Replacing, "host" | "id" | "servers">,
    io: Io,
): Promise<void> {
    const { host, id } = replacing;
    const report = (line: string) => io.stderr.write(`quorate: ${host}: ${line}\n`);
    const replacement = openReplacement(remote, inventory);
    await replaceMember({ ...replacing, ...openMembers({ inventory, remote }), replacement, report });
    // A recovery may have had balancers leave it out, or API servers.
    if (hasApiServer(inventory, host))
        await openBalancers(remote, inventory)
            .setApi(host, "ready")
            .catch((error: unknown) => {
                report(errorLine(error));
            });
    else {
        const controlPlanes = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
        await askAgain({ ...replacing, controlPlanes, recovery: openRecovery(remote, inventory), report });
    }
    report(`its etcd member has everything again; what it had is kept there as /var/lib/etcd/replaced-${id}`);
}
