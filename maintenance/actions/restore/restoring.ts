import type { RestoreClaim } from "../../cluster/restore";
import { restoreId } from "../../cluster/restoreRevision";
import type { Io } from "../../base/io";
import type { Remote, Tunnels } from "../../adapters/ssh/remote";
import { systemClock } from "../../base/clock";
import { holderText } from "../../cluster/lockHolder";
import { machineName } from "../../base/machineName";
import { operatorName } from "../../base/operator";
import type { SnapshotCluster } from "../../cluster/findSnapshot";
import type { RestoreOptions } from "./restoreCommand";
import type { RestorePorts } from "./restoringCluster";

/** A restore, or the undoing of one, and what it talks to. */
export interface Restoring {
    readonly cluster: SnapshotCluster;
    readonly remote: Remote & Tunnels;
    readonly ports: RestorePorts;
    /** Those with a member of etcd. */
    readonly hosts: readonly string[];
    /** Control planes without one. */
    readonly servers: readonly string[];
    readonly options: RestoreOptions;
    /** The secret keys that `--key` holds. Rolling back an interrupted restore needs none. */
    readonly identities: string | undefined;
    readonly io: Io;
    readonly say: (line: string) => void;
}

/** Stands for a snapshot in the claim of whoever undoes a restore. */
export const UNDO = "--undo";

/** This process's. @param id of the restore that it goes on with */
export function newClaim(snapshot: string, id = restoreId(systemClock.now())): RestoreClaim {
    const holder = { user: operatorName(process.env), machine: machineName(), pid: process.pid, runId: runOf({ id }) };
    return { id, snapshot, holder: holderText(holder), since: systemClock.now().toISOString() };
}

/** The run in whose name the cluster's lock is held meanwhile. */
export function runOf({ id }: Pick<RestoreClaim, "id">): string {
    return `restore-${id}`;
}
