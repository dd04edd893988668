import type { RestoreClaim, RestoreTraces } from "../../cluster/restore";
import { askToBegin } from "../../command/agreement";
import { EXIT } from "../../base/exitCodes";
import { finishAtSignal } from "../../command/finishAtSignal";
import { isDeadHere } from "../../engine/lock/runLockOf";
import { RefusedError } from "../../base/refusedError";
import { claimAll, commandOf, refuseAfterOther, refuseBeside } from "../../engine/lock/hostLock";
import { giveBack, hasNewData } from "./exchange";
import { newClaim, runOf, UNDO, type Restoring } from "./restoring";
import { besideNoRun, servingHosts } from "./restoringCluster";
import { together } from "../../base/onAllHosts";

/**
 * Gives etcd the data that it had before a restore that broke off; returns the exit status.
 * @param traces of all hosts with a member
 * @throws LockHeldError, RefusedError before anything is changed
 */
export async function undoRestore(
    { ports, hosts, servers, options, io, say, cluster, remote }: Restoring,
    standing: RestoreClaim,
    traces: readonly RestoreTraces[],
): Promise<number> {
    refuseBeside(standing, isDeadHere, options.takeOver);
    refuseAfterOther("undoing a restore", standing, "quorate restore");
    await refuseWhileServing(standing, traces, () => servingHosts(remote, cluster.inventory));
    const { id } = standing;
    const text = `Would give etcd of ${cluster.inventory.clusterName} the data that it had before restore ${id}; what was written since is lost.`;
    if (options.dryRun) {
        io.stdout.write(`${text}\n`);
        return EXIT.ok;
    }
    if (!options.yes && io.ask) await askToBegin(text, io.ask);
    const claim = newClaim(UNDO, id);
    await besideNoRun({ remote, inventory: cluster.inventory, runId: runOf(claim), borrows: true }, io, async () => {
        finishAtSignal(io, "the undoing", "the cluster without an API");
        await claimAll([...hosts, ...servers], claim, standing, ports);
        await giveBack({ hosts, servers, id, changes: ports, report: say });
        await together([...hosts, ...servers], (host) => ports.release(host, claim));
    });
    say("etcd has the data again that it had before");
    return EXIT.ok;
}

/**
 * Whoever watches a restored cluster has seen higher revisions than the data of before has, and would hear of nothing with that.
 * @throws RefusedError when most members have the snapshot's data and an API server is ready. Where none is, the restore cannot be
 * finished, so the way back stays open; and an undoing that broke off goes on
 */
export async function refuseWhileServing(
    standing: RestoreClaim,
    traces: readonly RestoreTraces[],
    readyApiServers: () => Promise<readonly unknown[]>,
): Promise<void> {
    const restored = traces.filter((trace) => hasNewData(trace, standing.id));
    if (standing.snapshot === UNDO || restored.length <= traces.length / 2) return;
    if ((await readyApiServers()).length === 0) return;
    const why = "the restored cluster serves already, and whoever watches it would miss all changes after a step back";
    const next = `nothing was changed; finish the restore with \`${commandOf(standing)}\`, then undo it`;
    throw new RefusedError("undoing a restore that broke off", [why], next);
}
