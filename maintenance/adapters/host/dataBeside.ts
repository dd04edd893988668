import { Duration } from "../../../model/duration";
import { initialCluster, type ClusterInventory } from "../../../model/inventory";
import { makeDataScript, passDatabaseOnScript, takeDatabaseScript } from "../../../steps/restore/databaseScripts";
import { SHOW_RESTORES } from "../../../steps/restore/restoreScripts";
import type { Report } from "../../cluster/report";
import type { RestoreSource } from "../../cluster/restore";
import { revisionBump } from "../../cluster/restoreRevision";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, RemoteError, type Remote } from "../ssh/remote";
import type { HostScripts } from "./hostScripts";
import { parseTraces } from "./restoreOutput";
import { PART_BYTES, type SnapshotCaller } from "./snapshotCaller";
import { withSnapshotOn } from "./snapshotFile";
import { openingKey } from "./snapshotProgram";

/** A database is read and written several times. */
const DATA_DEADLINE = Duration.parse("2h");
/** For one part, on a slow line. */
const PART_DEADLINE = Duration.parse("10m");

interface Hosts {
    readonly remote: Remote;
    readonly caller: SnapshotCaller;
    readonly scripts: HostScripts;
    readonly inventory: ClusterInventory;
}

/**
 * Makes data of a snapshot for a member that has a host of its own. A control plane opens the snapshot, because only there is what tells
 * whether API servers could read it; the database goes on from there. Done already, it does nothing.
 */
export async function makeDataBeside(hosts: Hosts, host: string, source: RestoreSource, report: Report): Promise<void> {
    const { caller, scripts, inventory } = hosts;
    const { id, snapshot, place, token } = source;
    const own = inventory.etcd.members.find((member) => member.host === host);
    if (own === undefined) throw new Error(`${host} has no etcd member in the inventory`);
    const { made, kept } = parseTraces(await scripts.run(host, SHOW_RESTORES, "looking for restores"), host);
    if ([...made, ...kept].includes(id)) return;
    const said = await decryptOnce(caller, source, report);
    const [, size, sha256 = ""] = /^size (\d+)\nsha256 (\S+)$/m.exec(said) ?? [];
    if (sha256 !== snapshot.databaseSha256)
        throw new RemoteError(
            place.host,
            `${snapshot.name} contains a database that does not match its manifest: sha256 ${sha256}`,
        );
    await passOn(hosts, { from: place.host, to: host, id, size: Number(size) }, report);
    await scripts.change(host, {
        unit: "quorate-make-data",
        script: makeDataScript(id, {
            own,
            members: initialCluster(inventory),
            token,
            bump: revisionBump(id, snapshot.database.revision),
            sha256,
        }),
        what: "preparing the etcd data directory",
        deadline: DATA_DEADLINE,
    });
}

/** In progress, by the restore's id. */
const decrypting = new Map<string, Promise<string>>();

/** Members that are prepared concurrently share one upload and one decryption on the control plane. */
function decryptOnce(caller: SnapshotCaller, source: RestoreSource, report: Report): Promise<string> {
    const { id, snapshot, place, identities } = source;
    const { host } = place;
    const work =
        decrypting.get(id) ??
        withSnapshotOn(caller, { host, place, snapshot, purpose: "restore", report }, async (store) => {
            const key = await openingKey(caller, { host, store }, snapshot, identities);
            const words = ["prepare", store, snapshot.name, String(snapshot.database.totalSize), ...key, id];
            return caller.watch(host, words, report);
        }).finally(() => decrypting.delete(id));
    decrypting.set(id, work);
    return work;
}

interface Way {
    readonly from: string;
    readonly to: string;
    readonly id: string;
    readonly size: number;
}

async function passOn({ remote, inventory }: Hosts, { from, to, id, size }: Way, report: Report): Promise<void> {
    const send = (host: string, script: string, stdin?: string) =>
        execOk(remote, inventoryHost(inventory, host), script, {
            timeout: PART_DEADLINE,
            what: "copying the database",
            ...(stdin !== undefined && { stdin }),
        });
    for (let offset = 0; offset < size; offset += PART_BYTES) {
        const part = await send(from, passDatabaseOnScript(id, { offset, bytes: PART_BYTES }));
        await send(to, takeDatabaseScript(id, { offset, size }), part);
        report(`copying the database: ${Math.min(100, Math.round(((offset + PART_BYTES) / size) * 100))} %`);
    }
}
