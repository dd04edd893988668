import { Duration } from "../../../model/duration";
import { initialCluster, type ClusterInventory } from "../../../model/inventory";
import { renderInventoryRecord } from "../../../steps/cluster/inventoryRecord";
import { renderHostScript } from "../../../steps/hostScript";
import {
    claimScript,
    exchangeDataScript,
    giveDataBackScript,
    keepNodesScript,
    REGISTER_DEADLINE,
    releaseScript,
    restoreNodesScript,
    settleScript,
    SHOW_RESTORES,
} from "../../../steps/restore/restoreScripts";
import { revisionBump } from "../../cluster/restoreRevision";
import type { RestoreChanges, RestoreReadings, RestoreSource } from "../../cluster/restore";
import type { Report } from "../../cluster/report";
import { errorLine } from "../../base/errorLine";
import { RemoteError, type Remote } from "../ssh/remote";
import { adoptionControl } from "./adoptionControl";
import { makeDataBeside } from "./dataBeside";
import { openHostScripts } from "./hostScripts";
import { serverChanges } from "./serverChanges";
import { claimText, parseAbsent, parseClaim, parseNewer, parseRestored, parseTraces } from "./restoreOutput";
import { SnapshotCaller, type SnapshotCallerOptions } from "./snapshotCaller";
import { withSnapshotOn } from "./snapshotFile";
import { openingKey } from "./snapshotProgram";
import { startEtcd } from "./startEtcd";

const SHORT = Duration.seconds(30);
/** For questions that read all keys, and for what waits for API servers. */
const PATIENT = Duration.parse("10m");

/** Restores on control planes and hosts of etcd, over SSH alone. */
export function openRestoreControl(remote: Remote, options: SnapshotCallerOptions): RestoreReadings & RestoreChanges {
    const { inventory } = options;
    const caller = new SnapshotCaller(remote, options);
    const { run, change } = openHostScripts(remote, inventory, SHORT);
    const isBeside = inventory.etcd.topology === "external";
    return {
        traces: async (host) => parseTraces(await run(host, SHOW_RESTORES, "looking for restores"), host),
        newerThan: async (host, revision) => parseNewer(await caller.ask(host, ["newer", String(revision)], PATIENT)),
        formerRevision: async (host, id) => Number(await caller.ask(host, ["former_revision", id], PATIENT)),
        snapshotOfFormer: async (host, id, report) => (await caller.watch(host, ["create_former", id], report)).trim(),
        async claim(host, claim, instead) {
            const script = claimScript(claimText(claim), instead === undefined ? "" : claimText(instead));
            const standing = parseClaim(await run(host, script, "writing down who restores"), host);
            if (standing === undefined) throw new RemoteError(host, "it does not keep who restores; look at its disk");
            return standing;
        },
        async release(host, claim) {
            await run(host, releaseScript(claimText(claim), claim.id), "ending the restore");
        },
        async keepNodes(host, id) {
            await run(host, keepNodesScript(id), "keeping labels and taints");
        },
        makeData: (host, source, report) =>
            isBeside
                ? makeDataBeside({ remote, caller, scripts: { run, change }, inventory }, host, source, report)
                : makeData(caller, inventory, host, source, report),
        async exchangeData(host, id) {
            await run(host, exchangeDataScript(inventory, id), "exchanging etcd's data");
        },
        async giveDataBack(host, id) {
            await run(host, giveDataBackScript(inventory, id), "giving etcd its data back");
        },
        ...serverChanges({ run, change }, inventory),
        startEtcd: (hosts, report) => startEtcd(remote, inventory, hosts, report),
        async settle(host, id, revision) {
            const said = await run(
                host,
                settleScript(inventory, id, revision),
                "looking at the restored cluster",
                PATIENT,
            );
            await run(host, renderHostScript(renderInventoryRecord(inventory)), "keeping the inventory", PATIENT);
            return parseRestored(said);
        },
        async restoreNodes(host, id, unknown, report) {
            const begun = await Promise.allSettled(
                unknown.map((node) => run(node, "systemctl restart kubelet", "starting kubelet anew", PATIENT)),
            );
            begun.forEach((each) => each.status === "rejected" && report(errorLine(each.reason)));
            const beginning = unknown.filter((_, index) => begun[index]?.status === "fulfilled");
            const silent = unknown.filter((node) => !beginning.includes(node));
            const script = restoreNodesScript(id, beginning, silent);
            const said = await run(host, script, "giving nodes their labels and taints", REGISTER_DEADLINE);
            for (const { node, had } of parseAbsent(said))
                report(`${node} registers when its kubelet starts${had && `; give it then what it had: ${had}`}`);
        },
        ...adoptionControl({ run, change }),
    };
}

async function makeData(
    caller: SnapshotCaller,
    inventory: ClusterInventory,
    host: string,
    { id, snapshot, place, identities, token, fromOther }: RestoreSource,
    report: Report,
): Promise<void> {
    const output = await withSnapshotOn(
        caller,
        { host, place, snapshot, purpose: "restore", report },
        async (store) => {
            const key = await openingKey(caller, { host, store }, snapshot, identities);
            const opened = ["prepare", store, snapshot.name, String(snapshot.database.totalSize), ...key];
            const bump = String(revisionBump(id, snapshot.database.revision));
            const words = [...opened, id, token, initialCluster(inventory), bump, ...(fromOther ? ["other"] : [])];
            return caller.watch(host, words, report);
        },
    );
    const found = /^sha256 (\S+)$/m.exec(output)?.[1];
    if (found === undefined || found === snapshot.databaseSha256) return;
    throw new RemoteError(
        host,
        `${snapshot.name} contains a database that does not match its manifest: sha256 ${found}`,
    );
}
