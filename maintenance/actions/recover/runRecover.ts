import { hasApiServer, inventoryMembers } from "../../../model/inventory";
import type { BalancerChanges } from "../../cluster/balancers";
import { isHealthyVoter } from "../../cluster/etcd";
import type { Report } from "../../cluster/report";
import type { RestoreClaim } from "../../cluster/restore";
import { restoreId } from "../../cluster/restoreRevision";
import { EXIT } from "../../base/exitCodes";
import { withHosts, type HostsOfCluster } from "../../command/hostsOfCluster";
import { finishAtSignal } from "../../command/finishAtSignal";
import type { Io } from "../../base/io";
import { openRecovery } from "../../adapters/host/recoveryControl";
import { openRestoreControl } from "../../adapters/host/restoreControl";
import { openBalancers } from "../../adapters/openBalancers";
import { refuseMissingHook } from "../../adapters/ownBalancer/refuseMissingHook";
import { systemClock } from "../../base/clock";
import { mayBegin, openMembers, refuseOthers } from "../members/membersOfCluster";
import { planReplacement } from "../members/planReplacement";
import { replaceMemberOn } from "../members/runReplace";
import { claimAll } from "../../engine/lock/hostLock";
import { PutBackError } from "../restore/exchange";
import { newClaim, runOf } from "../restore/restoring";
import { besideNoRun, type RestorePorts } from "../restore/restoringCluster";
import { together } from "../../base/onAllHosts";
import { planOfRecovery, RECOVER, type Recovering } from "./planOfRecovery";
import type { RecoveryPlan } from "./planRecovery";
import { recover } from "./recover";
import type { RecoverOptions } from "./recoverCommand";
import { agreedPlan } from "./recoverLook";
import { takeRecoveryBack } from "./takeRecoveryBack";

/** Goes on with what is left of etcd; returns the exit status. @throws RefusedError, LockHeldError, ConfigError */
export function runRecover(options: RecoverOptions, io: Io): Promise<number> {
    return withHosts(options, io, async (cluster) => {
        const { inventory, remote } = cluster;
        options.gone.forEach((host) => refuseOthers(inventory, host));
        if (inventory.etcd.topology === "stacked") refuseMissingHook(RECOVER, inventory);
        const restore = openRestoreControl(remote, { inventory, clock: systemClock, timeout: options.timeout });
        const wanted = await agreedPlan(
            () => planOfRecovery(cluster, restore, options),
            (plan) => mayBegin(textOf(plan), options, io),
        );
        if (wanted === undefined || wanted.kind === "start members") return EXIT.ok;
        const claim = claimFor(wanted);
        const report = (line: string) => io.stderr.write(`quorate: ${line}\n`);
        await besideNoRun({ ...cluster, runId: runOf(claim), borrows: true }, io, async () => {
            finishAtSignal(io, "the recovery", "etcd half recovered");
            if (wanted.kind === "recover") return carryOut(cluster, { ...wanted, claim, restore, report }, io);
            await takeRecoveryBack({
                ...wanted,
                servers: restore,
                recovery: openRecovery(remote, inventory),
                members: inventoryMembers(inventory).map(({ name }) => name),
                balancers: balancersOf(cluster),
                report,
            });
            report("etcd goes on as it was; nothing is left of the recovery that broke off");
        });
        return EXIT.ok;
    });
}

function claimFor(wanted: Exclude<Recovering, { kind: "start members" }>): RestoreClaim {
    if (wanted.kind === "take back") return wanted.claim;
    return newClaim(RECOVER, wanted.id ?? restoreId(systemClock.now(), { ids: wanted.earlier, revision: 0 }));
}

function textOf(wanted: Recovering): string {
    if (wanted.kind === "start members")
        return `An interrupted command may have stopped etcd on ${wanted.hosts.join(", ")}. Would start it there, then roll back if it has quorum again, or else recover from the member with the newest log.`;
    if (wanted.kind === "take back")
        return "etcd has quorum again. Would take back what the recovery that broke off has prepared.";
    const { survivor, others, gone } = wanted.plan;
    const givenUp = `${gone.join(", ")} would be given up for ever. What only they had is lost, and they must never start again with their disks.`;
    return [
        `Would make a new etcd cluster of all that the member of ${survivor} has.`,
        ...(others.length === 0 ? [] : [`${others.join(", ")} would begin anew from it.`]),
        ...(gone.length === 0 ? [] : [givenUp]),
    ].join("\n");
}

/** Of hosts of etcd alone they know nothing. */
function balancersOf({ inventory, remote }: HostsOfCluster): Pick<BalancerChanges, "setApi"> {
    const balancers = openBalancers(remote, inventory);
    return {
        setApi: async (host, state) => {
            if (hasApiServer(inventory, host)) await balancers.setApi(host, state);
        },
    };
}

interface Ordered {
    readonly plan: RecoveryPlan;
    readonly apiServers: readonly string[];
    readonly instead: RestoreClaim | undefined;
    readonly claim: RestoreClaim;
    readonly restore: RestorePorts;
    readonly report: Report;
}

async function carryOut(
    cluster: HostsOfCluster,
    { plan, apiServers, claim, instead, restore, report }: Ordered,
    io: Io,
): Promise<void> {
    const { inventory, remote } = cluster;
    const living = [plan.survivor, ...plan.others, ...apiServers];
    // Whoever is gone is not asked again and again.
    const left = {
        remote,
        inventory: { ...inventory, hosts: inventory.hosts.filter(({ name }) => !plan.gone.includes(name)) },
    };
    await claimAll(living, claim, instead, restore);
    const release = () => together(living, (host) => restore.release(host, claim));
    try {
        await recover({
            ...plan,
            apiServers,
            id: claim.id,
            recovery: openRecovery(remote, inventory),
            servers: restore,
            balancers: balancersOf(cluster),
            replace: (host) => joinAnew(left, { host, id: claim.id, servers: restore }, io),
            report,
        });
    } catch (error) {
        if (error instanceof PutBackError) await release();
        throw error;
    }
    await release();
    report(`etcd goes on with all that ${plan.survivor} had, kept there as /var/lib/etcd/before-${claim.id}`);
    if (plan.gone.length > 0)
        report(`next: install ${plan.gone.join(" and ")} anew, or put other hosts in their place, then \`pulumi up\``);
}

/** Lets a host join the new cluster, unless it has by now: by an earlier attempt, or by `pulumi up`. @throws RefusedError */
async function joinAnew(
    cluster: HostsOfCluster,
    joining: Parameters<typeof replaceMemberOn>[1],
    io: Io,
): Promise<void> {
    const { host } = joining;
    const view = await openMembers(cluster).etcd.view();
    if (view.members.some((member) => member.host === host && isHealthyVoter(member))) return;
    planReplacement(view, { host, isUnderWay: true, hasNewMember: false, evenHealthy: false });
    await replaceMemberOn(cluster, joining, io);
}
