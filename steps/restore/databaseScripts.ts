import type { InventoryMember } from "../../model/inventory";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { MEMBER } from "../members/memberProcess";
import { databaseOf } from "./restoreFiles";

/** Copies databases between the hosts of external etcd and the control planes, which alone can take and decrypt snapshots. */

const load = (name: string) => loadScript(__dirname, name);

/** Beside the data; what gives a member its own data back removes it, too. */
const workOf = (run: string) => ({ work: `${MEMBER.data}/.recovery-${run}` });

/** The database that a restore has set aside on a member's host. */
export const previousDatabaseOf = (run: string) => ({ database: `${MEMBER.data}/before-${run}/snap/db` });

/** Prints its revision, size and modification time; nothing if there is none. */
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

/** On the member's host, which reads the part. @param size of the whole */
export function takeDatabaseScript(run: string, part: { readonly offset: number; readonly size: number }): string {
    return maintenanceScript("take-database", { ...MEMBER, ...workOf(run), ...part }, load("take.sh"));
}

export interface RestoredMember {
    readonly own: InventoryMember;
    /** As etcd's `--initial-cluster` names them. */
    readonly members: string;
    /** Of the new cluster. */
    readonly token: string;
    /** By how much its revisions are higher than the snapshot's. */
    readonly bump: number;
    /** Of the database. */
    readonly sha256: string;
}

/** Makes the member's data of it. */
export function makeDataScript(run: string, { own, ...settings }: RestoredMember): string {
    const member = { ...MEMBER, ...workOf(run), run, name: own.name, url: own.peerUrl };
    return maintenanceScript("make-data", { ...member, ...settings }, load("makeData.sh"));
}
