import { Duration } from "../../../model/duration";
import { initialCluster, type ClusterInventory } from "../../../model/inventory";
import {
    makeDataScript,
    previousDatabaseOf,
    previousDataScript,
    readDatabaseScript,
    takeDatabaseScript,
} from "../../../steps/restore/databaseScripts";
import { databaseOf } from "../../../steps/restore/restoreFiles";
import { SHOW_RESTORES } from "../../../steps/restore/restoreScripts";
import { UPLOAD_STORE } from "../../../steps/snapshot/snapshotScripts";
import type { Report } from "../../ports/report";
import type { RestoreSource } from "../../ports/restore";
import { revisionBump } from "../../ports/recoveryPorts";
import { RemoteError } from "../ssh/remote";
import type { HostScripts } from "./hostScripts";
import { parseStoredState } from "./restoreOutput";
import { PART_BYTES, type SnapshotCaller } from "./snapshotCaller";
import { decryptOn } from "./snapshotProgram";
import type { SnapshotManifest } from "../../ports/snapshots";

// The restore steps for external etcd. Only control planes can decrypt and take snapshots, so databases are copied
// between them and the etcd hosts.

/** A database is read and written several times. */
const DATA_DEADLINE = Duration.parse("2h");
/** For one chunk, on a slow connection. */
const PART_DEADLINE = Duration.parse("10m");

interface Hosts {
    readonly caller: SnapshotCaller;
    readonly scripts: HostScripts;
    readonly inventory: ClusterInventory;
}

/**
 * Builds the data directory of an external etcd member from a snapshot. A control plane decrypts the snapshot, because
 * only there can quorate check that the API servers can read it. The database is then copied to the member's host. Does
 * nothing if the data directory already exists.
 */
export async function makeExternalData(
    hosts: Hosts,
    host: string,
    source: RestoreSource,
    report: Report,
): Promise<void> {
    const { caller, scripts, inventory } = hosts;
    const { id, snapshot, place, token } = source;
    const own = inventory.etcd.members.find((member) => member.host === host);
    if (own === undefined) throw new Error(`${host} has no etcd member in the inventory`);
    const { made, kept } = parseStoredState(await scripts.run(host, SHOW_RESTORES, "looking for restores"), host);
    if ([...made, ...kept].includes(id)) return;
    const decryptOutput = await decryptOnce(caller, place.host, source, report);
    const [, size, sha256 = ""] = /^size (\d+)\nsha256 (\S+)$/m.exec(decryptOutput) ?? [];
    requireDatabase(place.host, snapshot, sha256);
    await copy(hosts, { from: place.host, ...databaseOf(id), size: Number(size) }, report, (offset, part) =>
        send(hosts, host, takeDatabaseScript(id, { offset, size: Number(size) }), part),
    );
    await scripts.change(host, {
        unit: "quorate-make-data",
        script: makeDataScript(id, {
            own,
            members: initialCluster(inventory, source.absent),
            token,
            bump: revisionBump(id, snapshot.database.revision),
            sha256,
        }),
        what: "preparing the etcd data directory",
        deadline: DATA_DEADLINE,
    });
}

/** @throws RemoteError unless this is the checksum of the snapshot's database */
export function requireDatabase(host: string, { name, databaseSha256 }: SnapshotManifest, sha256: string): void {
    if (sha256 !== databaseSha256)
        throw new RemoteError(host, `${name} contains a database that does not match its manifest: sha256 ${sha256}`);
}

/** The decryptions in progress, by restore ID and control plane. */
const decrypting = new Map<string, Promise<string>>();

/**
 * Decrypts a snapshot on a control plane, which keeps the database until `deleteDatabase`, and another cluster's keys until the lock is released.
 * Members that are prepared concurrently share one upload and one decryption.
 */
export function decryptOnce(
    caller: SnapshotCaller,
    host: string,
    source: RestoreSource,
    report: Report,
): Promise<string> {
    const { id, fromOther } = source;
    const job = `${id} ${host}`;
    const use = { ...source, host, purpose: "restore", report } as const;
    return decrypting.getOrInsertComputed(job, () =>
        decryptOn(caller, use, fromOther ? [id, "other"] : [id]).finally(() => decrypting.delete(job)),
    );
}

/** Describes the database that a restore has set aside on a member's host; all 0 if there is none. `modified` is a Unix time. */
export async function previousData({ run }: HostScripts, host: string, id: string) {
    const output = await run(host, previousDataScript(id), "reading the previous etcd data", PART_DEADLINE);
    const [revision = 0, size = 0, modified = 0] = output.split(" ").map(Number);
    return { revision, size, modified };
}

/** Uploads that database to a control plane, takes a snapshot of it there, and returns its name. */
export async function snapshotExternalData(hosts: Hosts, from: string, id: string, report: Report): Promise<string> {
    const { caller, scripts } = hosts;
    const { size, modified } = await previousData(scripts, from, id);
    const host = await caller.any((name) => caller.answer(name, ["progress"]).then(() => name));
    const file = [`${UPLOAD_STORE}previous/before-${id}/snap`, "db"];
    try {
        await copy(hosts, { from, ...previousDatabaseOf(id), size }, report, (offset, part) =>
            caller.send(host, ["lay", ...file, String(offset), String(size)], part),
        );
        return await caller.watch(host, ["create_former", id, String(modified)], report);
    } finally {
        // If this fails too, the host deletes the copy after a day.
        await caller.query(host, ["unlay", ...file]).catch(() => undefined);
    }
}

function send({ scripts }: Hosts, host: string, script: string, stdin?: string): Promise<string> {
    return scripts.secretly(host, script, "copying the database", stdin, PART_DEADLINE);
}

/** @param write gets each part in base64 */
async function copy(
    hosts: Hosts,
    { from, database, size }: { readonly from: string; readonly database: string; readonly size: number },
    report: Report,
    write: (offset: number, part: string) => Promise<unknown>,
): Promise<void> {
    for (let offset = 0; offset < size; offset += PART_BYTES) {
        await write(offset, await send(hosts, from, readDatabaseScript({ database, offset, bytes: PART_BYTES })));
        report(`copying the database: ${Math.min(100, Math.round(((offset + PART_BYTES) / size) * 100))} %`);
    }
}
