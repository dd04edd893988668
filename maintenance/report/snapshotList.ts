import type { ClusterInventory } from "../../model/inventory";
import { printable } from "../base/printable";
import { isForFormerKey, unreadIn, type PlaceContents, type SnapshotManifest } from "../ports/snapshots";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";

/** One snapshot, as `-o json` prints it: its manifest, and where it is stored. */
export interface ListedSnapshot extends SnapshotManifest {
    readonly places: readonly string[];
    /** False if it is from an earlier cluster with the same name. */
    readonly own: boolean;
    /** True if none of the configured keys decrypts it. */
    readonly formerKey: boolean;
}

export interface SnapshotList {
    readonly cluster: string;
    /** The newest first. */
    readonly snapshots: readonly ListedSnapshot[];
    readonly unread: readonly { readonly place: string; readonly why: string }[];
}

/** Every snapshot of clusters with this name. Pure. */
export function snapshotList(inventory: ClusterInventory, contents: readonly PlaceContents[]): SnapshotList {
    const { clusterName, foundingId = "" } = inventory;
    const byName = new Map(contents.flatMap(({ snapshots }) => snapshots).map((each) => [each.name, each]));
    return {
        cluster: clusterName,
        snapshots: [...byName.values()]
            .toSorted((left, right) => right.takenAt.localeCompare(left.takenAt))
            .map((snapshot) => ({
                ...snapshot,
                places: contents
                    .filter(({ snapshots }) => snapshots.some(({ name }) => name === snapshot.name))
                    .map(({ place }) => place.name),
                own: snapshot.founding === foundingId,
                formerKey: isForFormerKey(snapshot, inventory),
            })),
        unread: contents.flatMap((found) => unreadIn(found).map((why) => ({ place: found.place.name, why }))),
    };
}

const COLUMNS = ["snapshot", "taken", "revision", "keys", "MiB", "in"];
const NUMBERS = ["revision", "keys", "MiB"];

/** The list as a table, without a final newline. */
export function snapshotTable({ cluster, snapshots, unread }: SnapshotList, paint: Paint): string {
    const hasLabels = snapshots.some(({ label }) => label !== undefined);
    const rows = snapshots.map(({ name, takenAt, database, bytes, places, own, formerKey, label = "" }) => [
        name,
        takenAt.slice(0, 16).replace("T", " "),
        database.revision,
        database.totalKey,
        (bytes / 2 ** 20).toFixed(1),
        places.join(", ") +
            (own ? "" : paint.warn(" (an earlier cluster)")) +
            (formerKey ? paint.warn(" (key no longer configured)") : ""),
        ...(hasLabels ? [printable(label).replaceAll("\n", " ")] : []),
    ]);
    const columns = hasLabels ? [...COLUMNS, "label"] : COLUMNS;
    const left = columns.filter((name) => !NUMBERS.includes(name));
    return [
        paint.title(`Snapshots of ${cluster}, times in UTC`),
        rows.length === 0 ? "  none" : plainTable(columns, rows, paint, left),
        ...unread.map(({ place, why }) => `${paint.bad("NOT READ")} ${place}: ${why}`),
    ].join("\n");
}
