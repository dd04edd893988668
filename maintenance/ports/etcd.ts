import type { Report } from "./report";
/** An etcd member and the result of querying it directly. */
export interface EtcdMemberView {
    /** Its host in the inventory; empty if it runs on none of them. */
    readonly host: string;
    readonly id: string;
    /** Its name in etcd; missing until it has started. */
    readonly name?: string;
    readonly started: boolean;
    readonly learner: boolean;
    /** The error; undefined if it serves a linearizable read. */
    readonly unhealthy: string | undefined;
}

export interface EtcdView {
    readonly members: readonly EtcdMemberView[];
    /** Host of the leader; undefined while there is none. */
    readonly leader: string | undefined;
    /** `host` is the member's host, or `member ID` for a member that is not in the inventory. */
    readonly alarms: readonly { readonly host: string; readonly alarm: string }[];
}

/** Whether a member counts toward quorum and could become the leader. */
export function isHealthyVoter({ started, learner, unhealthy }: EtcdMemberView): boolean {
    return started && !learner && unhealthy === undefined;
}

/** In place of an alarm's host when etcd found that members differ, and could not tell which one is corrupt. */
export const UNIDENTIFIED_MEMBER = "member 0";

/** Whether the alarm's member has been removed. etcd keeps such an alarm, and keeps refusing writes. */
export function isOrphaned({ host }: EtcdView["alarms"][number], { members }: Pick<EtcdView, "members">): boolean {
    return host !== UNIDENTIFIED_MEMBER && !members.some((member) => host === (member.host || `member ${member.id}`));
}

/** Whether this member has the alarm CORRUPT. */
export function isCorrupt({ host, id }: EtcdMemberView, { alarms }: Pick<EtcdView, "alarms">): boolean {
    return alarms.some((each) => each.alarm === "CORRUPT" && each.host === (host || `member ${id}`));
}

/** Reads etcd's state. */
export interface EtcdReadings {
    /** A linearizable read through any reachable member. @throws if no member responds */
    view(): Promise<EtcdView>;
    /** This method and the following ones query only the member on `host`. */
    members(host: string): Promise<readonly EtcdMember[]>;
    status(host: string): Promise<EtcdStatus>;
    health(host: string): Promise<EtcdHealth>;
    alarms(host: string): Promise<readonly EtcdAlarm[]>;
}

/** The cluster's etcd. */
export interface EtcdControl extends EtcdReadings {
    /**
     * Transfers leadership from this host's member to another healthy voting member. Does nothing if it is not the
     * leader.
     */
    moveLeaderAway(host: string): Promise<void>;
    /**
     * Removes this host's member through another member, and verifies the removal with a linearizable read. A host
     * without a member is not an error (TRAPS 4). In both cases, it clears the alarms of removed members.
     */
    removeMember(host: string): Promise<void>;
}

/** An entry of `etcdctl member list`. `id` is hexadecimal, as etcdctl expects. */
export interface EtcdMember {
    readonly id: string;
    /** Empty until the member has started for the first time (TRAPS 4). */
    readonly name: string;
    readonly peerUrls: readonly string[];
    readonly clientUrls: readonly string[];
    readonly learner: boolean;
    readonly started: boolean;
}

/** A member's own status, as in `etcdctl endpoint status`. */
export interface EtcdStatus {
    readonly id: string;
    /** Absent while there is no leader. */
    readonly leaderId: string | undefined;
    readonly learner: boolean;
    readonly revision: number;
    /** The index of the last Raft log entry that it has applied. It is comparable between members. */
    readonly raftIndex: number;
    /** Rises with each election. */
    readonly raftTerm: number;
    readonly version: string;
    readonly databaseBytes: number;
    readonly databaseBytesInUse: number;
    /** 0 if the member does not report it. */
    readonly databaseQuotaBytes: number;
    readonly errors: readonly string[];
}

/** Whether a member serves a linearizable read. */
export interface EtcdHealth {
    readonly healthy: boolean;
    readonly reason: string;
}

export interface EtcdAlarm {
    readonly memberId: string;
    readonly alarm: string;
}

/** The disk that holds a member's data. */
export interface MemberDisk {
    readonly freeBytes: number;
    readonly totalBytes: number;
    /** The 99th percentile of its log write latency since it started; undefined until there are enough samples. */
    readonly usualSeconds: number | undefined;
    /** The mean log write latency in the last few seconds; undefined if there was no write. */
    readonly nowSeconds: number | undefined;
}

/** etcd's leader and its possible successors, according to each member's own status. */
export interface Leadership {
    /** The leader's host; undefined if no member reports that it is the leader. */
    readonly leader: string | undefined;
    /** The hosts of the reachable voting members that follow the leader, the most up-to-date first. */
    readonly successors: readonly string[];
}

/** What is read before a membership change. */
export interface MembershipReadings {
    /** Works even while the leader is too slow to commit a write. */
    leadership(): Promise<Leadership>;
}

/**
 * The etcd membership changes that an operator can request. Each goes through a remaining member, and is idempotent.
 */
export interface MembershipChanges {
    /** Transfers leadership to this host's member, unless it is already the leader. */
    moveLeaderTo(host: string): Promise<void>;
    /** Removes a member, and verifies the removal with a linearizable read. */
    remove(member: Pick<EtcdMemberView, "id" | "host">): Promise<void>;
    /**
     * Adds a learner for this host, unless it already has one. Returns all members in the format of
     * `--initial-cluster`.
     */
    expect(host: string): Promise<string>;
    /** Waits until this host's learner has caught up, and promotes it. Does nothing for a voting member. */
    promote(host: string, report: Report): Promise<void>;
}
