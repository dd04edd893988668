import type { EtcdMemberView } from "./etcd";
import type { Report } from "./report";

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
