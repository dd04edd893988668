import type { RestoreTraces } from "./restore";

/** More than any cluster writes on average. */
const REVISIONS_PER_SECOND = 10_000;
/** Where the clock is wrong; more than is written until the restore. */
const LEAST_BUMP = 1_000_000_000;

/** What a cluster has been through. */
interface Earlier {
    /** Of restores. */
    readonly ids: readonly string[];
    /** The greatest that is known. */
    readonly revision: number;
}

/** The IDs of the restores and recoveries that have left data on a host. */
export function restoreIdsOf({ made, kept }: Pick<RestoreTraces, "made" | "kept">): string[] {
    return [...made, ...kept];
}

/**
 * Names a restore by when it began, in seconds: later ones have greater names, on every machine. Where a clock is wrong, or was, the name is
 * that of a later time, so that the revisions that follow it are above all earlier ones.
 */
export function restoreId(now: Date, { ids, revision }: Earlier = { ids: [], revision: 0 }): string {
    const times = ids.filter((id) => /^[0-9a-f]+$/.test(id)).map((id) => Number.parseInt(id, 16));
    const reached = Math.max(Math.ceil(revision / REVISIONS_PER_SECOND), ...times);
    const least = reached + LEAST_BUMP / REVISIONS_PER_SECOND;
    return Math.max(Math.floor(now.getTime() / 1000), least).toString(16);
}

/**
 * By how much etcd's revision is raised above the snapshot's. Whoever has seen a later revision than the cluster has waits for it to
 * come, and hears of nothing until then. So the revision follows the time: what was restored before, from the same snapshot too, is
 * always behind. The same on all members, whenever their data is made.
 * @param revision the snapshot's
 */
export function revisionBump(id: string, revision: number): number {
    return Math.max(LEAST_BUMP, Number.parseInt(id, 16) * REVISIONS_PER_SECOND - revision);
}

/** A revision that separates the objects of a restore's snapshot from all that are written after the restore. */
export function revisionBefore(id: string): number {
    return Number.parseInt(id, 16) * REVISIONS_PER_SECOND - LEAST_BUMP;
}
