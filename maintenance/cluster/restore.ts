import type { Report } from "./report";
import type { SnapshotManifest, SnapshotPlace } from "./snapshots";

/** Who restores what. The same on all control planes, as no API server answers meanwhile. */
export interface RestoreClaim {
    /** Names the data that is made and kept: `restored-ID`, `before-ID`. */
    readonly id: string;
    /** What is restored; a whole command, `quorate ...`, when other data of etcd is changed. */
    readonly snapshot: string;
    /** As the lock of other runs names its holder. */
    readonly holder: string;
    /** When it began, ISO 8601. */
    readonly since: string;
}

/** The command that holds a host lock. */
export function lockedCommand({ snapshot }: Pick<RestoreClaim, "snapshot">): string {
    return snapshot.startsWith("quorate ") ? snapshot : `quorate restore ${snapshot}`;
}

/** The inverse: what a host lock stores as `snapshot`. */
export function storedCommand(command: string): string {
    return command.replace(/^quorate restore /, "");
}

/** What restores have left on a control plane. */
export interface RestoreTraces {
    /** Of the restore that is under way. */
    readonly claim: RestoreClaim | undefined;
    /** Ids of those whose data was made and not put to use. */
    readonly made: readonly string[];
    /** Ids of those that have kept the data of before, the newest last. */
    readonly kept: readonly string[];
    /** Id of the restore of another cluster's snapshot for which the host keeps this cluster's own objects. */
    readonly adopting?: string;
    /** The holder of the lock has drained the host's API server on the load balancers. */
    readonly isDrained?: true;
}

/** What is in a cluster now, seen from a snapshot. */
export interface NewerObjects {
    readonly revision: number;
    /** How many there are of each kind. */
    readonly now: Readonly<Record<string, number>>;
    /** How many of them were made or changed since. */
    readonly newer: Readonly<Record<string, number>>;
}

/** A cluster whose state another one gets. */
export interface OtherCluster {
    readonly cluster: string;
    /** Nodes of then that are there again, perhaps as other machines. */
    readonly sameNodes: readonly string[];
    /** Those that are gone. */
    readonly lostNodes: readonly string[];
}

/** What a restored cluster says of itself. */
export interface RestoredState {
    readonly nodes: readonly string[];
    /** UIDs of namespaces by their names. */
    readonly uids: Readonly<Record<string, string>>;
    /** What a watch from before the restore is told. */
    readonly watch: string;
    /** The API server's error if it cannot decrypt a Secret. */
    readonly undecryptable?: string;
}

export interface RestoreReadings {
    traces(host: string): Promise<RestoreTraces>;
    /** Has a control plane ask its own etcd member, or one on a host of its own. @throws RemoteError when it gives no answer */
    newerThan(host: string, revision: number): Promise<NewerObjects>;
    /** The Kubernetes version that a control plane runs, without a leading `v`; the declared one may only be staged. */
    kubernetesVersion(host: string): Promise<string>;
    /** Of what the host's member had before the restore of that id; 0 when it had nothing. */
    formerRevision(host: string, id: string): Promise<number>;
}

/** What changes besides when a cluster gets the state of another one, which had other keys and other hosts. */
export interface AdoptionChanges {
    /** Keeps what etcd has of the cluster's own, which is to have the state of another one. */
    keepOwn(host: string, id: string): Promise<void>;
    /** External etcd: gives a stopped API server the staged keys, and keeps it stopped until `start`. */
    installKeys(host: string, id: string): Promise<void>;
    /** Puts what was kept on that host into the state of the other cluster, before an API server reads it. */
    adoptOwn(host: string, id: string, revision: number): Promise<void>;
    /** Has Secrets and tokens written anew that keys of the other cluster have made. */
    renewSecrets(host: string, revision: number): Promise<void>;
    /** Waits for the new service account tokens. @returns the Secrets that still have none, as `namespace/name` */
    waitForTokens(host: string): Promise<readonly string[]>;
    /** Ends the host's API server, and not its etcd member. */
    stopServer(host: string, report: Report): Promise<void>;
    /** Takes the other cluster's keys away from an API server that is stopped. */
    forgetKeys(host: string): Promise<void>;
}

/** Steps of a restore on one control plane. Each may be run again after it was interrupted anywhere. */
export interface RestoreChanges extends AdoptionChanges {
    /** Returns the claim that stands then. @param instead one that may be taken over */
    claim(host: string, claim: RestoreClaim, instead?: RestoreClaim): Promise<RestoreClaim>;
    release(host: string, claim: RestoreClaim): Promise<void>;
    /** Sets `isDrained`, which lasts until the lock is released. */
    markDrained(host: string, isDrained: boolean): Promise<void>;
    /** Labels and taints of all nodes as they are before the restore of that id. */
    keepNodes(host: string, id: string): Promise<void>;
    /** Makes a snapshot of what the host's member had before the restore of that id, and returns its name. */
    snapshotOfFormer(host: string, id: string, report: Report): Promise<string>;
    /** Makes data of a snapshot for the host's member, beside its own; the member goes on. */
    makeData(host: string, source: RestoreSource, report: Report): Promise<void>;
    /** External etcd: stages the encryption keys for another cluster's snapshot on a control plane. */
    stageKeys(host: string, source: RestoreSource, report: Report): Promise<void>;
    /** External etcd: deletes the decrypted database from a control plane, from which `makeData` has copied it. */
    deleteDatabase(host: string): Promise<void>;
    /** Ends API server and etcd. Without an end of the restore they come back after ten minutes. */
    stop(host: string, report: Report, how?: { readonly isImmediate: boolean }): Promise<void>;
    /** Puts the data that was made to use, and keeps the member's own. */
    exchangeData(host: string, id: string): Promise<void>;
    /** Undoes both, also where nothing was exchanged. A member that then has no data is kept from starting. */
    giveDataBack(host: string, id: string): Promise<void>;
    /** Starts the members on their new data, and clears the alarms that came with it. Does not wait for API servers. */
    startEtcd(hosts: readonly string[], report: Report): Promise<void>;
    /** Returns when the host's API server is ready, which needs most of the members. */
    start(host: string, report: Report): Promise<void>;
    /** Mends in the API what was true of then and is not now. */
    settle(host: string, id: string, revision: number): Promise<RestoredState>;
    /**
     * Gives all nodes the labels and taints that they had before the restore of that id.
     * @param host a control plane that answers
     * @param unknown nodes that the snapshot does not know, and that register again first; one that does not is told of
     */
    restoreNodes(host: string, id: string, unknown: readonly string[], report: Report): Promise<void>;
}

export interface RestoreSource {
    readonly id: string;
    readonly snapshot: SnapshotManifest;
    readonly place: SnapshotPlace;
    /** Secret keys as `age-keygen` writes them. */
    readonly identities: string;
    /** Of the new etcd cluster; no earlier one has had it. */
    readonly token: string;
    /** Whether the snapshot may be another cluster's, with other keys. */
    readonly fromOther: boolean;
}
