/** The Lease as it is stored. */
export interface LeaseRecord {
    /** The holder's identity; empty if the lock was released. */
    readonly holder: string;
    /**
     * The stopped run from which the holder has borrowed the lock, and to which it reverts when the holder's Lease
     * expires. Empty if the lock is not borrowed.
     */
    readonly lender: string;
    readonly acquiredAt: Date;
    readonly renewedAt: Date;
    readonly durationSeconds: number;
    /** For optimistic concurrency in `replace`. */
    readonly resourceVersion: string;
}

/**
 * The cluster lock: the Lease `quorate-maintenance` in kube-system. Each method sends one request to any reachable API
 * server, without retries.
 */
export interface RunLease {
    /** Undefined if the Lease does not exist. */
    read(): Promise<LeaseRecord | undefined>;
    /** Undefined if another client created it first. */
    create(record: Omit<LeaseRecord, "resourceVersion">): Promise<LeaseRecord | undefined>;
    /** Undefined if it was changed since `resourceVersion`, or deleted. */
    replace(record: LeaseRecord): Promise<LeaseRecord | undefined>;
}

/** The ConfigMap `quorate-run` in kube-system: the run's status as one text, for other machines to read. */
export interface RunMirror {
    /** Undefined if the ConfigMap does not exist. */
    read(): Promise<string | undefined>;
    write(text: string): Promise<void>;
    /** Succeeds if it is already gone. */
    remove(): Promise<void>;
    /** Signs a text with a key that only root on a control plane can derive. @throws Error if none responds */
    sign(text: string): Promise<string>;
    /** From the ConfigMap `quorate-aborted`: the latest runs that were aborted without their journal, and by whom. */
    readAborted(): Promise<Readonly<Record<string, string>>>;
    writeAborted(record: Readonly<Record<string, string>>): Promise<void>;
}
