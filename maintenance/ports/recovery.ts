import type { Report } from "./report";

/** What is left of an etcd member on its host. */
export interface MemberRemains {
    /** False if the host was reinstalled. */
    readonly isMember: boolean;
    /** Undefined if the data is lost, also if the member has since started an empty cluster. */
    readonly data: MemberData | undefined;
    /** Why the data of another installer's member cannot be moved. */
    readonly dataProblem?: string | undefined;
    /** Why no new member can be started in its place. */
    readonly joinProblem?: string | undefined;
}

export interface MemberData {
    /** In bytes. */
    readonly size: number;
    /** Free bytes on that disk. */
    readonly free: number;
    /** Equal for the members of one etcd cluster; missing if it cannot be read. It is not the text that etcd prints. */
    readonly clusterId?: string;
}

/** A position in etcd's Raft log. If any member has all committed entries, the one with the latest position does. */
export interface LogEntry {
    /** The Raft term, which is compared before the index. */
    readonly term: number;
    readonly index: number;
}

/**
 * The steps on an etcd host that recover from a permanent loss of quorum. Each can be repeated after an interruption at
 * any point.
 */
export interface Recovery {
    remains(host: string): Promise<MemberRemains>;
    /**
     * The member's last log entry, read without quorum; undefined if it is not running. Waits for its next election
     * attempt.
     */
    lastEntry(host: string): Promise<LogEntry | undefined>;
    /** Starts a member that an interrupted command has stopped, unless it restarts by itself. Returns immediately. */
    startStopped(host: string): Promise<void>;
    /**
     * Saves the binary that will read the member's data later. The member must be running, or have run before.
     * @param id the recovery's ID
     */
    saveBinary(host: string, id: string): Promise<void>;
    /**
     * Builds the data directory of a single-member cluster from all of this member's data. The member must be stopped.
     * @throws RemoteError with `mustBeIntact`, if that data has the alarm CORRUPT for this member
     */
    makeData(host: string, id: string, report: Report, how?: { readonly mustBeIntact: boolean }): Promise<void>;
    /** External etcd: the etcd hosts in this control plane's `--etcd-servers`. */
    etcdServers(host: string): Promise<readonly string[]>;
    /** Sets `--etcd-servers` to these members. The API server restarts if its kubelet is running. */
    setEtcdServers(host: string, members: readonly string[]): Promise<void>;
    /**
     * Removes all API servers except those on `hosts` from the API's endpoints.
     * @param host the host whose etcd member makes the change
     */
    removeOtherApiServers(host: string, hosts: readonly string[]): Promise<void>;
}
