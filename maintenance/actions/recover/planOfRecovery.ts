import { readMemberLog } from "../../checks/memberWords";
import type { RestoreClaim } from "../../cluster/restore";
import { isDeadHere } from "../../engine/lock/runLockOf";
import { openEtcd } from "../../adapters/etcd/etcdctl";
import { openRecovery } from "../../adapters/host/recoveryControl";
import { RefusedError } from "../../base/refusedError";
import { openMembers, type Asked } from "../members/membersOfCluster";
import { REPLACE } from "../members/runReplace";
import { commandOf, refuseAfterOther, refuseBeside, standingClaim } from "../../engine/lock/hostLock";
import { hasNewData } from "../restore/exchange";
import type { RestorePorts } from "../restore/restoringCluster";
import { together } from "../../base/onAllHosts";
import { planAround, planRecovery, type RecoveryPlan } from "./planRecovery";
import type { RecoverOptions } from "./recoverCommand";
import { compared, hasQuorum, type HostTraces, isLed, remnants, tracesBeside, withLearners } from "./recoverLook";

export const RECOVER = "quorate recover";
const SUBJECT = "recovery of etcd";

/** What `quorate recover` would do. */
export type Recovering = {
    /** Control planes that answer and have no member, where etcd has hosts of its own. */
    readonly apiServers: readonly string[];
} & (
    | {
          readonly kind: "recover";
          readonly plan: RecoveryPlan;
          /** Of a recovery that broke off, with which it goes on. */
          readonly id: string | undefined;
          /** Ids of the restores and recoveries that these hosts have been through. */
          readonly earlier: readonly string[];
          /** What stands on hosts of a command that broke off. */
          readonly instead: RestoreClaim | undefined;
      }
    /** The lost hosts came back before a recovery that broke off had made a new cluster. */
    | { readonly kind: "take back"; readonly claim: RestoreClaim; readonly hosts: readonly string[] }
    /** Of a dry run only: what follows depends on members that it must not start. */
    | { readonly kind: "start members"; readonly hosts: readonly string[] }
);

/**
 * Looks at all hosts with a member or an API server. Once a member's data is being exchanged that is what counts: the others may have less by
 * now, or have joined it.
 * @throws RefusedError with quorum, and when it could come back; LockHeldError beside another one
 */
export async function planOfRecovery(
    cluster: Asked,
    restore: Pick<RestorePorts, "traces">,
    { gone, takeOver, dryRun = false }: Pick<RecoverOptions, "gone" | "takeOver"> & { readonly dryRun?: boolean },
): Promise<Recovering> {
    const { inventory, remote } = cluster;
    const recovery = openRecovery(remote, inventory);
    const found = await remnants({ inventory, recovery, gone });
    const hosts = found.filter(({ isGone }) => !isGone).map(({ host }) => host);
    const left = await Promise.all(hosts.map(async (host) => ({ host, traces: await restore.traces(host) })));
    const beside = await tracesBeside(inventory, restore);
    const apiServers = beside.map(({ host }) => host);
    const standing = refuseOtherClaims([...left, ...beside], takeOver);
    const own = standing !== undefined && commandOf(standing) === RECOVER ? standing : undefined;
    const id = own?.id ?? "";
    const survivor = left.find((host) => host.traces.kept.includes(id));
    // A member that it has stopped tells nothing, and may be what lost hosts that have come back need for quorum.
    if (standing !== undefined && survivor === undefined) {
        if (dryRun && inventory.etcd.topology === "external") return { kind: "start members", hosts, apiServers };
        await together(hosts, (host) => recovery.wake(host));
    }
    const mayHaveServed = survivor !== undefined && hasNewData(survivor.traces, id);
    if (!mayHaveServed && (await hasQuorum(openMembers(cluster).etcd, () => isLed(openEtcd(remote), inventory)))) {
        if (own !== undefined) return { kind: "take back", claim: own, hosts, apiServers };
        const next =
            "nothing was changed; for single members there are `quorate etcd replace` and `quorate etcd remove`";
        throw new RefusedError(SUBJECT, ["it has quorum"], next);
    }
    const plan =
        survivor === undefined
            ? planRecovery(
                  await compared(await withLearners(found, openEtcd(remote), inventory), recovery),
                  readMemberLog(inventory),
              )
            : planAround(survivor.host, found);
    const earlier = left.flatMap(({ traces }) => [...traces.made, ...traces.kept]);
    return { kind: "recover", plan, apiServers, id: own?.id, earlier, instead: standing };
}

/** What stands of a command that broke off, with which a recovery may go on. @throws LockHeldError, RefusedError beside any other */
function refuseOtherClaims(left: readonly HostTraces[], takeOver: boolean): RestoreClaim | undefined {
    const standing = standingClaim(left.map(({ traces }) => traces));
    if (standing === undefined) return undefined;
    refuseBeside(standing, isDeadHere, takeOver);
    // A replacement cannot go on without quorum.
    if (!commandOf(standing).startsWith(REPLACE)) refuseAfterOther(SUBJECT, standing, RECOVER);
    return standing;
}
