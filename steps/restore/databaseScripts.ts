import type { InventoryMember } from "../../model/inventory";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { MEMBER } from "../members/memberProcess";
import { databaseOf } from "./restoreFiles";

/**
 * Copies databases between external etcd hosts and control planes. Only control planes can take and decrypt snapshots.
 */

const load = (name: string) => loadScript(__dirname, name);

/** A restore's working directory, inside the data directory. The rollback of the member's data removes it. */
const workOf = (run: string) => ({ work: `${MEMBER.data}/.recovery-${run}` });

/** The database that a restore has set aside on a member's host. */
export const previousDatabaseOf = (run: string) => ({ database: `${MEMBER.data}/before-${run}/snap/db` });

/** Prints the revision, size and modification time of the set-aside database; nothing if there is none. */
export function previousDataScript(run: string): string {
    return maintenanceScript("previous-data", previousDatabaseOf(run), load("previousData.sh"));
}

/** Prints a part of a database, in base64. */
export function readDatabaseScript(part: {
    readonly database: string;
    readonly offset: number;
    readonly bytes: number;
}): string {
    return maintenanceScript("read-database", part, load("passOn.sh"));
}

/** Deletes every decrypted database from a control plane, including partial ones and those of earlier restores. */
export const DELETE_DATABASES = maintenanceScript("delete-databases", databaseOf(""), 'rm -f "$database"*');

/**
 * Runs on the member's host, and stores one chunk of a database from standard input.
 * @param part its `size` is that of the whole database
 */
export function takeDatabaseScript(run: string, part: { readonly offset: number; readonly size: number }): string {
    return maintenanceScript("take-database", { ...MEMBER, ...workOf(run), ...part }, load("take.sh"));
}

export interface RestoredMember {
    readonly own: InventoryMember;
    /** All members, in the format of etcd's `--initial-cluster`. */
    readonly members: string;
    /** The new cluster's token. */
    readonly token: string;
    /** How far the new cluster's revisions are raised above the snapshot's. */
    readonly bump: number;
    /** The database's checksum. */
    readonly sha256: string;
}

/** Builds the member's data directory from the uploaded database. */
export function makeDataScript(run: string, { own, ...settings }: RestoredMember): string {
    const member = { ...MEMBER, ...workOf(run), run, name: own.name, url: own.peerUrl };
    return maintenanceScript("make-data", { ...member, ...settings }, load("makeData.sh"));
}
