/** A member of etcd, with what it says when it is asked itself. */
export interface EtcdMemberView {
    /** Host in the inventory; empty for a member that is on none of them. */
    readonly host: string;
    readonly id: string;
    /** In etcd; missing until it has started. */
    readonly name?: string;
    readonly started: boolean;
    readonly learner: boolean;
    /** Empty when it answers a linearizable read. */
    readonly unhealthy: string;
}

export interface EtcdView {
    readonly members: readonly EtcdMemberView[];
    /** Host of the leader; undefined while there is none. */
    readonly leader: string | undefined;
    /** Each with its member's host, or with `member ID` where that is none of ours. */
    readonly alarms: readonly { readonly host: string; readonly alarm: string }[];
}

/** Whether it can lead, and counts for quorum. */
export function isHealthyVoter({ started, learner, unhealthy }: EtcdMemberView): boolean {
    return started && !learner && unhealthy === "";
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

/** What etcd tells of itself. */
export interface EtcdReadings {
    /** Asked through consensus, at any member that answers. @throws when none does */
    view(): Promise<EtcdView>;
    /** This and the following query only the member on that host. */
    members(host: string): Promise<readonly EtcdMember[]>;
    status(host: string): Promise<EtcdStatus>;
    health(host: string): Promise<EtcdHealth>;
    alarms(host: string): Promise<readonly EtcdAlarm[]>;
}

/** What is done with its members. */
export interface EtcdChanges {
    /** Hands leadership from this host's member to another healthy voter; nothing when it does not lead. */
    moveLeaderAway(host: string): Promise<void>;
    /**
     * Takes this host's member out, through another one, and reads back through consensus that it is; nothing when it has none
     * (TRAPS 4). Clears the alarms of removed members in both cases.
     */
    removeMember(host: string): Promise<void>;
}

/** The cluster's etcd. */
export interface EtcdControl extends EtcdReadings, EtcdChanges {}

/** A member as the cluster's list has it. `id` is hexadecimal, as etcdctl takes it. */
export interface EtcdMember {
    readonly id: string;
    /** Empty until the member has started for the first time (TRAPS 4). */
    readonly name: string;
    readonly peerUrls: readonly string[];
    readonly clientUrls: readonly string[];
    readonly learner: boolean;
    readonly started: boolean;
}

/** What a member says of itself. */
export interface EtcdStatus {
    readonly id: string;
    /** Absent while there is no leader. */
    readonly leaderId: string | undefined;
    readonly learner: boolean;
    readonly revision: number;
    /** Entries of the log that it has applied: the same changes have the same number everywhere. */
    readonly raftIndex: number;
    readonly version: string;
    readonly databaseBytes: number;
    readonly databaseBytesInUse: number;
    /** 0 when the member does not tell it. */
    readonly databaseQuotaBytes: number;
    readonly errors: readonly string[];
}

/** Whether a member answers a linearizable read. */
export interface EtcdHealth {
    readonly healthy: boolean;
    readonly reason: string;
}

export interface EtcdAlarm {
    readonly memberId: string;
    readonly alarm: string;
}

/** The disk that a member's data lies on. */
export interface MemberDisk {
    readonly freeBytes: number;
    readonly totalBytes: number;
    /** 99 of 100 writes of the log have taken no longer since the member began; undefined until there were enough. */
    readonly usualSeconds: number | undefined;
    /** What those of the last seconds took on average; undefined when there was none. */
    readonly nowSeconds: number | undefined;
}
