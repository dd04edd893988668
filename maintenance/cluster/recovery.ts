import type { Report } from "./report";

/** What is left of an etcd member on its host. */
export interface MemberRemains {
    /** False when the host was installed anew. */
    readonly isMember: boolean;
    /** Undefined when it is lost. */
    readonly data: MemberData | undefined;
}

export interface MemberData {
    /** In bytes. */
    readonly size: number;
    /** Left on that disk. */
    readonly free: number;
}

/** Names an entry of etcd's log. Whoever has a later one has everything that was committed, if anybody has. */
export interface LogEntry {
    /** Of the election after which it was written; this decides first. */
    readonly term: number;
    readonly index: number;
}

/** What a host of an etcd member gives and does when quorum is lost for good. Each change may be repeated after an interruption anywhere. */
export interface Recovery {
    remains(host: string): Promise<MemberRemains>;
    /** The newest that the member has while there is no quorum; undefined when it does not run. Takes until its next election. */
    lastEntry(host: string): Promise<LogEntry | undefined>;
    /** Has a member run again that a command has stopped which broke off, as far as it does not come back by itself. Returns at once. */
    wake(host: string): Promise<void>;
    /** Keeps what reads the data later; while the member runs, or did before. @param id names the recovery */
    keepProgram(host: string, id: string): Promise<void>;
    /**
     * Makes data for a cluster of this host's member alone, of all that the member has; it has ended.
     * @throws RemoteError with `mustBeIntact`, if that data has the alarm CORRUPT for this member
     */
    makeData(host: string, id: string, report: Report, how?: { readonly mustBeIntact: boolean }): Promise<void>;
    /** The hosts of etcd whose members the API server of a control plane asks that has none of its own. */
    askedBy(host: string): Promise<readonly string[]>;
    /** Has it ask only these. It begins anew for that, when its kubelet runs. */
    askOnly(host: string, members: readonly string[]): Promise<void>;
    /** Has the API name no other API servers than those of these hosts. @param host whose etcd member is asked for that */
    forgetOthers(host: string, hosts: readonly string[]): Promise<void>;
}
