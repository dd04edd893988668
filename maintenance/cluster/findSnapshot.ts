import { ConfigError } from "../../model/configError";
import type { ClusterInventory } from "../../model/inventory";
import { StoredFormatError } from "../../model/storedFormat";
import { systemClock } from "../base/clock";
import { momentOf, type OpenedSnapshot, type PlaceContents, type SnapshotManifest, type Snapshots } from "./snapshots";

/** A cluster that takes snapshots, with open connections to its hosts alone: its API may be what is to be restored. */
export interface SnapshotCluster {
    readonly inventory: ClusterInventory;
    readonly snapshots: Snapshots;
}

/** A snapshot, and everywhere it lies. */
export interface FoundSnapshot {
    readonly snapshot: SnapshotManifest;
    readonly places: readonly PlaceContents["place"][];
}

/** By how much the clocks of control planes may differ from this machine's. */
const CLOCK_MILLISECONDS = 5 * 60_000;

/**
 * The named one, or the newest of this very cluster. One of a time to come is not the newest: a wrong clock has named it.
 * @throws ConfigError when there is none, or its manifest is newer or damaged
 * @throws Error when there is none and a place did not say what it has
 */
export function findSnapshot(
    contents: readonly PlaceContents[],
    { clusterName, foundingId = "" }: ClusterInventory,
    name: string | undefined,
): FoundSnapshot {
    const latest = systemClock.now().getTime() + CLOCK_MILLISECONDS;
    const isNewest = ({ founding, takenAt }: SnapshotManifest) =>
        founding === foundingId && Date.parse(takenAt) <= latest;
    const [snapshot] = contents
        .flatMap(({ snapshots }) => snapshots)
        .filter((candidate) => (name === undefined ? isNewest(candidate) : candidate.name === name))
        .toSorted((left, right) => right.takenAt.localeCompare(left.takenAt));
    refuseUnreadable(contents, name, snapshot);
    if (snapshot !== undefined) {
        const having = contents.filter(({ snapshots }) => snapshots.some((other) => other.name === snapshot.name));
        return { snapshot, places: having.map(({ place }) => place) };
    }
    const silent = contents.flatMap(({ place, why }) => (why === undefined ? [] : [`${place.name} ${why}`]));
    if (silent.length > 0)
        throw new Error(`no snapshot was found, and some locations could not be listed: ${silent.join("; ")}`);
    const message =
        name === undefined
            ? `${clusterName} has no snapshot, or only ones dated in the future; run quorate snapshot create`
            : `no snapshot has this name; run quorate snapshot list`;
    throw new ConfigError("command line", [{ path: name ?? "snapshot", message }]);
}

/** An older snapshot must not silently stand in for the newest one, nor must a snapshot that exists be reported as missing. */
function refuseUnreadable(
    contents: readonly PlaceContents[],
    wanted: string | undefined,
    found: SnapshotManifest | undefined,
): void {
    const mayBeWanted = (name: string | undefined) => {
        if (found === undefined) return wanted === undefined || name === undefined || name === wanted;
        const takenAt = momentOf(name ?? "");
        return wanted === undefined && (takenAt === null || takenAt > new Date(found.takenAt));
    };
    for (const { place, unreadable = [] } of contents) {
        const manifest = unreadable.find(({ name }) => mayBeWanted(name));
        if (manifest === undefined) continue;
        const older = found === undefined ? "" : `. The newest readable snapshot is ${found.name}; name it to use it`;
        throw new StoredFormatError("snapshots", place.name, `${manifest.why}${older}`);
    }
}

/** What a snapshot that opens has in it, compared with what it says of itself. */
export function whatIsWrong(
    { databaseSha256, caHash, encryptionProblems = [] }: OpenedSnapshot,
    snapshot: Pick<SnapshotManifest, "databaseSha256" | "caHash">,
): readonly string[] {
    return [
        ...encryptionProblems,
        ...(databaseSha256 === snapshot.databaseSha256 ? [] : ["its database is not the one that was taken"]),
        ...(caHash === snapshot.caHash ? [] : ["its CA key does not match its manifest"]),
    ];
}
