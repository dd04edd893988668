/** A member's database status. All sizes are bytes. */
export interface MemberDatabase {
    readonly revision: number;
    readonly bytes: number;
    /** The rest is free space inside the file, which only defragmentation releases. */
    readonly bytesInUse: number;
    /** The size at which etcd rejects writes; 0 if the member does not report it. */
    readonly quotaBytes: number;
}

/** The hash of a member's data at one revision. Two hashes are comparable only if their other fields are equal. */
export interface MemberHash {
    readonly hash: number;
    readonly revision: number;
    /** The member's compact revision. */
    readonly compactedTo: number;
}

/** Objects of one kind, for example `events`. */
export interface KindSize {
    readonly kind: string;
    readonly count: number;
    /** Estimated from a sample. */
    readonly bytes: number;
}

export interface EtcdMaintenanceReadings {
    /** Like every method here, it queries the host's own member. */
    database(host: string): Promise<MemberDatabase>;
    /** Undefined if the member has not reached that revision, or has compacted it. */
    hash(host: string, revision: number): Promise<MemberHash | undefined>;
    /**
     * A revision that is at least this old, and not much older, found from a Lease that Kubernetes renews continually.
     * Undefined if all such revisions are compacted.
     * @throws RemoteError if there is no such Lease
     */
    revisionBefore(host: string, ageMilliseconds: number): Promise<number | undefined>;
    /** The space used by each kind of object, the largest first. */
    fill(host: string): Promise<readonly KindSize[]>;
}

/** etcd maintenance: compaction, defragmentation, alarms and consistency checks. */
export interface EtcdMaintenance extends EtcdMaintenanceReadings {
    /** Compacts the history before a revision, and returns when this member has finished. */
    compact(host: string, revision: number): Promise<void>;
    /** Releases free space to the file system. The member serves no requests meanwhile. */
    defragment(host: string): Promise<void>;
    /** Clears all alarms of all members. */
    disarm(host: string): Promise<void>;
    /** Verifies that the member accepts a write, without leaving a key behind. @throws RemoteError if it is rejected */
    verifyWrite(host: string): Promise<void>;
}
