import { createHash } from "node:crypto";
import { mkdir, open, rename, rm } from "node:fs/promises";
import path from "node:path";
import { systemClock } from "../../../base/clock";
import { EXIT } from "../../../base/exitCodes";
import type { Io } from "../../../base/io";
import { replaceFile } from "../../../base/replaceFile";
import { findSnapshot, type SnapshotCluster } from "../../../ports/findSnapshot";
import { bundleOf, type SnapshotManifest, type SnapshotPlace, type Snapshots } from "../../../ports/snapshots";
import { type ProgressLine, withProgress } from "../../../report/progressLine";
import type { ClusterOptions } from "../../options/commonOptions";
import { printResult } from "../../printResult";

export interface PullSnapshotOptions extends ClusterOptions {
    readonly to: string;
}

const MEBI = 2 ** 20;
/** The size of each download. SSH carries it as text, which is held in memory. */
const PART_BYTES = 16 * MEBI;

/** Downloads a snapshot and prints its path. @throws ConfigError; Error if the download does not match its manifest */
export async function pullSnapshot(
    { inventory, snapshots }: SnapshotCluster,
    name: string | undefined,
    options: PullSnapshotOptions,
    io: Io,
): Promise<number> {
    const { snapshot, places } = findSnapshot(await snapshots.contents(), inventory, name);
    const [place] = places;
    if (place === undefined) throw new Error(`${snapshot.name} is in no store`);
    const file = path.join(options.to, bundleOf(snapshot));
    const partial = `${file}.part`;
    await mkdir(options.to, { recursive: true });
    try {
        await withProgress(io, (report) => fetch(snapshots, place, snapshot, partial, report));
        // Write the manifest first, so that a snapshot file never exists without one.
        replaceFile(path.join(options.to, `${snapshot.name}.json`), `${JSON.stringify(snapshot)}\n`);
        await rename(partial, file);
    } finally {
        await rm(partial, { force: true });
    }
    printResult(io, options, { name: snapshot.name, file }, () => file);
    return EXIT.ok;
}

async function fetch(
    snapshots: Snapshots,
    place: SnapshotPlace,
    snapshot: SnapshotManifest,
    partial: string,
    report: ProgressLine["report"],
): Promise<void> {
    const begun = systemClock.monotonic();
    const hash = createHash("sha256");
    // The file is encrypted, but its size alone says something about the cluster.
    const handle = await open(partial, "w", 0o600);
    try {
        for (let offset = 0; offset < snapshot.bytes; offset += PART_BYTES) {
            const bytes = Math.min(PART_BYTES, snapshot.bytes - offset);
            const part = await snapshots.slice(place, snapshot, { offset, bytes });
            hash.update(part);
            await handle.writeFile(part);
            const seconds = Math.max(systemClock.monotonic() - begun, 1) / 1000;
            const [done, whole] = [(offset + bytes) / MEBI, snapshot.bytes / MEBI];
            report(
                `downloading the snapshot: ${done.toFixed(1)} of ${whole.toFixed(1)} MiB, ${(done / seconds).toFixed(1)} MiB/s`,
            );
        }
        await handle.sync();
    } finally {
        await handle.close();
    }
    const found = hash.digest("hex");
    if (found === snapshot.sha256) return;
    throw new Error(
        `${snapshot.name} from ${place.name} is damaged: its sha256 is ${found}, expected ${snapshot.sha256}; run \`quorate snapshot verify\``,
    );
}
