import type { StoredRestoreState } from "./restore";

/** Higher than any cluster's average write rate. */
const REVISIONS_PER_SECOND = 10_000;
/** The revision bump if the clock is wrong. It exceeds the number of writes between a snapshot and its restore. */
const MINIMUM_BUMP = 1_000_000_000;

/** What is known about a cluster's past. */
interface ClusterHistory {
    /** The IDs of earlier restores. */
    readonly ids: readonly string[];
    /** The highest known revision. */
    readonly revision: number;
}

/** The IDs of the restores and recoveries that have left data on a host. */
export function restoreIdsOf({ made, kept }: Pick<StoredRestoreState, "made" | "kept">): string[] {
    return [...made, ...kept];
}

/**
 * A restore's ID: its start time in seconds, in hexadecimal, so later restores have higher IDs on every machine. If a
 * clock is or was wrong, a later time is used, so that the revisions derived from the ID exceed all earlier ones.
 */
export function restoreId(now: Date, { ids, revision }: ClusterHistory = { ids: [], revision: 0 }): string {
    const times = ids.filter((id) => /^[0-9a-f]+$/.test(id)).map((id) => Number.parseInt(id, 16));
    const reached = Math.max(Math.ceil(revision / REVISIONS_PER_SECOND), ...times);
    const least = reached + MINIMUM_BUMP / REVISIONS_PER_SECOND;
    return Math.max(Math.floor(now.getTime() / 1000), least).toString(16);
}

/**
 * How far etcd's revision is raised above the snapshot's. A client that has seen a higher revision than the cluster's
 * would receive no watch events until the cluster catches up. So the new revision is derived from the restore's time,
 * and exceeds that of every earlier restore, even from the same snapshot. It is the same on all members, whenever their
 * data is built.
 * @param revision the snapshot's revision
 */
export function revisionBump(id: string, revision: number): number {
    return Math.max(MINIMUM_BUMP, Number.parseInt(id, 16) * REVISIONS_PER_SECOND - revision);
}

/** A revision that separates the objects of a restore's snapshot from all that are written after the restore. */
export function revisionBefore(id: string): number {
    return Number.parseInt(id, 16) * REVISIONS_PER_SECOND - MINIMUM_BUMP;
}
