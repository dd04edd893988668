import type { Report } from "./report";
import type { SnapshotManifest, SnapshotPlace } from "./snapshots";

/**
 * The host lock of a restore. Every control plane stores the same lock, because the API and its Lease are down
 * meanwhile.
 */
export interface RestoreLock {
    /** The restore's ID, which names its data directories: `restored-ID` and `before-ID`. */
    readonly id: string;
    /**
     * The snapshot's name. For any other change to etcd's data, the whole command, `quorate ...`. A restore appends the
     * hosts that it leaves out; earlier versions then take it for another restore, and refuse to finish it.
     */
    readonly snapshot: string;
    /** In the same format as the holder of the cluster lock. */
    readonly holder: string;
    /** The start time, ISO 8601. */
    readonly since: string;
}

const WITHOUT = / \(without ([^()]+)\)$/;

/** The command that holds a host lock. */
export function lockedCommand({ snapshot }: Pick<RestoreLock, "snapshot">): string {
    return (snapshot.startsWith("quorate ") ? snapshot : `quorate restore ${snapshot}`).replace(WITHOUT, "");
}

/** A restore's command for its host lock, with the hosts that it leaves out. */
export function withAbsentHosts(command: string, absent: readonly string[]): string {
    return absent.length === 0 ? command : `${command} (without ${absent.join(" ")})`;
}

/** The hosts that the holder of a host lock leaves out. */
export function absentHostsOf({ snapshot }: Pick<RestoreLock, "snapshot">): readonly string[] {
    return WITHOUT.exec(snapshot)?.[1]?.split(" ") ?? [];
}

/** The inverse of {@link lockedCommand}: the value that a host lock stores as `snapshot`. */
export function storedCommand(command: string): string {
    return command.replace(/^quorate restore /, "");
}

/** The on-host state of current and past restores on a control plane. */
export interface StoredRestoreState {
    /** The host lock of the restore that is in progress. */
    readonly claim: RestoreLock | undefined;
    /** IDs of the restores whose data directory was built but not activated. */
    readonly made: readonly string[];
    /** IDs of the restores that have kept the previous data directory, the newest last. */
    readonly kept: readonly string[];
    /**
     * While another cluster's snapshot is restored: the ID of that restore, for which the host has saved this cluster's
     * own objects.
     */
    readonly adopting?: string;
    /** The holder of the lock has drained the host's API server on the load balancers. */
    readonly isDrained?: true;
    /** The host takes part in a key rotation. */
    readonly isRotating?: true;
}

/** The cluster's current objects, compared with a snapshot's revision. */
export interface NewerObjects {
    readonly revision: number;
    /** The number of objects of each kind. */
    readonly now: Readonly<Record<string, number>>;
    /** How many of them were created or changed since the snapshot. */
    readonly newer: Readonly<Record<string, number>>;
}

/** The cluster that a snapshot was taken from, when it is restored into another cluster. */
export interface OtherCluster {
    readonly cluster: string;
    /** Nodes in the snapshot whose names also exist in this cluster, perhaps as other machines. */
    readonly sameNodes: readonly string[];
    /** Nodes in the snapshot that this cluster does not have. */
    readonly lostNodes: readonly string[];
}

/** The state of the cluster after a restore, for verification. */
export interface RestoredState {
    readonly nodes: readonly string[];
    /** UIDs of namespaces by their names. */
    readonly uids: Readonly<Record<string, string>>;
    /** The API server's response to a watch from a revision before the restore. */
    readonly watch: string;
    /** The API server's error if it cannot decrypt a Secret. */
    readonly undecryptable?: string;
}

/** What a restore has kept from going back in time. */
export interface CarriedOver {
    /** Whether the state of the snapshot's cluster was saved before the restore. */
    readonly isKnown: boolean;
    /** The snapshot's users that did not exist any more, and are deleted. If that is not known: all, and they are kept. */
    readonly users: readonly string[];
    /** The Jobs that are suspended, as `namespace/name`. */
    readonly jobs: readonly string[];
    /** Directories of etcd with objects that could not be checked. */
    readonly unreadable: readonly string[];
}

export interface RestoreReadings {
    storedState(host: string): Promise<StoredRestoreState>;
    /**
     * Compares etcd with a revision. The control plane queries its own member, or an external one.
     * @throws RemoteError if the member does not respond
     */
    newerThan(host: string, revision: number): Promise<NewerObjects>;
    /** The Kubernetes version that a control plane runs, without a leading `v`; the declared one may only be staged. */
    kubernetesVersion(host: string): Promise<string>;
    /** The revision of the host's member before the restore `id`; 0 if it had no data. */
    formerRevision(host: string, id: string): Promise<number>;
}

/** The steps of a restore on one control plane. Each can be repeated after an interruption at any point. */
export interface RestoreChanges {
    /**
     * Tries to take the host lock, and returns the lock that the host then has.
     * @param instead a lock that may be taken over
     */
    claim(host: string, claim: RestoreLock, instead?: RestoreLock): Promise<RestoreLock>;
    release(host: string, claim: RestoreLock): Promise<void>;
    /** Sets `isDrained`, which lasts until the lock is released. */
    markDrained(host: string, isDrained: boolean): Promise<void>;
    /** Saves the state of all nodes, users and Jobs, and quorate's records, before the restore `id`. */
    keepNodes(host: string, id: string): Promise<void>;
    /** Keeps a stopped API server from starting until `start` or `rollBackData`. */
    holdServer(host: string): Promise<void>;
    /**
     * Applies the users and Jobs that `keepNodes` has saved to the restored data, and needs no API server.
     * @param hosts control planes; the first that has saved anything counts
     */
    carryOver(hosts: readonly string[], id: string, revision: number): Promise<CarriedOver>;
    /** Takes a snapshot of the data that the host's member had before the restore `id`, and returns its name. */
    snapshotOfFormer(host: string, id: string, report: Report): Promise<string>;
    /**
     * Builds a new data directory for the host's member from a snapshot. The member keeps running on its current one.
     */
    makeData(host: string, source: RestoreSource, report: Report): Promise<void>;
    /** External etcd: stages the encryption keys for another cluster's snapshot on a control plane. */
    stageKeys(host: string, source: RestoreSource, report: Report): Promise<void>;
    /** External etcd: deletes the decrypted database from a control plane, from which `makeData` has copied it. */
    deleteDatabase(host: string): Promise<void>;
    /** Stops the API server and etcd. They start again after ten minutes if the restore does not finish. */
    stop(host: string, report: Report, how?: { readonly isImmediate: boolean }): Promise<void>;
    /** Swaps in the new data directory, and keeps the previous one. */
    exchangeData(host: string, id: string): Promise<void>;
    /**
     * Rolls back `makeData` and `exchangeData`, even if the swap never happened. A member that is then without data is
     * kept from starting.
     */
    rollBackData(host: string, id: string): Promise<void>;
    /** Starts the members on their new data, and clears the alarms that came with it. Does not wait for API servers. */
    startEtcd(hosts: readonly string[], report: Report): Promise<void>;
    /** Starts the host's API server and waits until it is ready, which needs etcd's quorum. */
    start(host: string, report: Report): Promise<void>;
    /** Fixes API objects that were correct at the time of the snapshot, and are stale now. @param absent hosts that are left out */
    settle(host: string, id: string, revision: number, absent?: readonly string[]): Promise<RestoredState>;
    /**
     * Gives all nodes the labels and taints that they had before the restore `id`.
     * @param host a reachable control plane
     * @param unknown nodes that are not in the snapshot, and must register again first; any that does not is reported
     */
    restoreNodes(host: string, id: string, unknown: readonly string[], report: Report): Promise<void>;
    /** Waits for the scheduler and the controller manager to have a leader. @returns those that still have none */
    waitForLeaders(host: string): Promise<readonly string[]>;

    // The additional steps for restoring the snapshot of another cluster, which had other keys and other hosts.
    /**
     * Saves this cluster's own objects from etcd, before the other cluster's state replaces them.
     * @param keysOnly the snapshot is this cluster's, with retired keys: no object is saved or written, and no token is emptied
     */
    saveOwnObjects(host: string, id: string, keysOnly?: boolean): Promise<void>;
    /** External etcd: gives a stopped API server the staged keys, and keeps it stopped until `start`. */
    installKeys(host: string, id: string): Promise<void>;
    /** Writes the objects that `saveOwnObjects` saved on that host into the restored state, before an API server reads it. */
    writeOwnObjects(host: string, id: string, revision: number): Promise<void>;
    /** Re-encrypts the Secrets and reissues the tokens that depend on the other cluster's keys. */
    renewSecrets(host: string, revision: number, id: string): Promise<void>;
    /** Waits for the new service account tokens. @returns the Secrets that still have none, as `namespace/name` */
    waitForTokens(host: string): Promise<readonly string[]>;
    /** Stops the host's API server, but not its etcd member. */
    stopServer(host: string, report: Report): Promise<void>;
    /** Removes the other cluster's keys from a stopped API server. */
    removeKeys(host: string): Promise<void>;
}

export interface RestoreSource {
    readonly id: string;
    readonly snapshot: SnapshotManifest;
    readonly place: SnapshotPlace;
    /** Secret keys, in the format of `age-keygen`. */
    readonly identities: string;
    /** The new etcd cluster's token, which differs from all earlier ones. */
    readonly token: string;
    /** Whether the snapshot has other encryption keys: those of another cluster, or retired ones. */
    readonly fromOther: boolean;
    /** It is this cluster's snapshot all the same. */
    readonly hasRetiredKeys?: boolean;
    /** Hosts whose members the new etcd cluster does not have. */
    readonly absent?: readonly string[];
}
