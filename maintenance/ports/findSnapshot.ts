import { ConfigError } from "../../model/configError";
import type { ClusterInventory } from "../../model/inventory";
import { StoredFormatError } from "../../model/storedFormat";
import { systemClock } from "../base/clock";
import {
    isForFormerKey,
    snapshotTime,
    type OpenedSnapshot,
    type PlaceContents,
    type SnapshotManifest,
    type Snapshots,
} from "./snapshots";

/** A cluster with SSH connections only, because its API may be down and about to be restored. */
export interface SnapshotCluster {
    readonly inventory: ClusterInventory;
    readonly snapshots: Snapshots;
}

/** A snapshot, and every location that stores it. */
export interface FoundSnapshot {
    readonly snapshot: SnapshotManifest;
    readonly places: readonly PlaceContents["place"][];
}

/** The tolerated clock skew between the control planes and this machine. */
const CLOCK_MILLISECONDS = 5 * 60_000;

/**
 * Finds the named snapshot, or else the newest one with this cluster's ID and a configured key. A snapshot dated in the
 * future never counts as the newest, because a wrong clock has dated it.
 * @throws ConfigError if there is none, or its manifest is newer or damaged
 * @throws Error if there is none, and a location could not be listed
 */
export function findSnapshot(
    contents: readonly PlaceContents[],
    inventory: ClusterInventory,
    name: string | undefined,
): FoundSnapshot {
    const { clusterName, foundingId = "" } = inventory;
    const latest = systemClock.now().getTime() + CLOCK_MILLISECONDS;
    const isCandidate = (each: SnapshotManifest) =>
        each.founding === foundingId && Date.parse(each.takenAt) <= latest && !isForFormerKey(each, inventory);
    const [snapshot] = contents
        .flatMap(({ snapshots }) => snapshots)
        .filter((candidate) => (name === undefined ? isCandidate(candidate) : candidate.name === name))
        .toSorted((left, right) => right.takenAt.localeCompare(left.takenAt));
    refuseUnreadable(contents, name, snapshot);
    if (snapshot !== undefined) {
        const holders = contents.filter(({ snapshots }) => snapshots.some((other) => other.name === snapshot.name));
        return { snapshot, places: holders.map(({ place }) => place) };
    }
    const unlisted = contents.flatMap(({ place, why }) => (why === undefined ? [] : [`${place.name} ${why}`]));
    if (unlisted.length > 0)
        throw new Error(`no snapshot was found, and some locations could not be listed: ${unlisted.join("; ")}`);
    const message =
        name === undefined
            ? `${clusterName} has no snapshot for a configured key, or only ones dated in the future; run \`quorate snapshot create\``
            : "no snapshot has this name; run `quorate snapshot list`";
    throw new ConfigError("command line", [{ path: name ?? "snapshot", message }]);
}

/**
 * Fails if an unreadable manifest may be the wanted snapshot. Otherwise an older snapshot would silently be used, or an
 * existing one be reported as missing.
 */
function refuseUnreadable(
    contents: readonly PlaceContents[],
    wanted: string | undefined,
    found: SnapshotManifest | undefined,
): void {
    const mayBeWanted = (name: string | undefined) => {
        if (found === undefined) return wanted === undefined || name === undefined || name === wanted;
        const takenAt = snapshotTime(name ?? "");
        return wanted === undefined && (takenAt === null || takenAt > new Date(found.takenAt));
    };
    for (const { place, unreadable = [] } of contents) {
        const manifest = unreadable.find(({ name }) => mayBeWanted(name));
        if (manifest === undefined) continue;
        const older = found === undefined ? "" : `. The newest readable snapshot is ${found.name}; name it to use it`;
        throw new StoredFormatError("snapshots", place.name, `${manifest.why}${older}`);
    }
}

/** The problems of a decrypted snapshot: missing encryption keys, and differences from its manifest. */
export function snapshotProblems(
    { databaseSha256, caHash, encryptionProblems = [] }: OpenedSnapshot,
    snapshot: Pick<SnapshotManifest, "databaseSha256" | "caHash">,
): readonly string[] {
    return [
        ...encryptionProblems,
        ...(databaseSha256 === snapshot.databaseSha256 ? [] : ["its database is not the one that was taken"]),
        ...(caHash === snapshot.caHash ? [] : ["its CA key does not match its manifest"]),
    ];
}
