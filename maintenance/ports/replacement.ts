/** The progress of an etcd member's replacement, as recorded on its host. */
export interface StoredReplacementState {
    /** The old data has been moved aside, and nothing starts the old member any more. */
    readonly aside: boolean;
    /** A new member may start. */
    readonly begun: boolean;
}

/** The steps that replace an etcd member on its host. Each can be repeated after an interruption at any point. */
export interface Replacement {
    /** @param id the replacement's ID */
    storedState(host: string, id: string): Promise<StoredReplacementState>;
    /** @throws Error if the disk lacks space for a new member in addition to the old member's data */
    checkDiskSpace(host: string): Promise<void>;
    /** Moves a stopped member's data to `replaced-ID` in its data directory. */
    setDataAside(host: string, id: string): Promise<void>;
    /** Starts a new member without data. @param members all members, in the format of `--initial-cluster` */
    begin(host: string, members: string): Promise<void>;
    /**
     * On another installer's host: waits until the learner has caught up, and then returns it to that installer's own
     * configuration.
     */
    finishJoin(host: string): Promise<void>;
}
