import { createHash } from "node:crypto";
import { createReadStream, existsSync, statSync } from "node:fs";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { ConfigError } from "../../../model/configError";
import { UPLOAD_STORE } from "../../../steps/snapshot/snapshotScripts";
import { errorLine } from "../../base/errors";
import { readTextFile } from "../../base/textFile";
import type { Report } from "../../ports/report";
import {
    bundleOf,
    readManifest,
    unreadableManifest,
    type FilePart,
    type SnapshotManifest,
    type SnapshotPlace,
    type Snapshots,
} from "../../ports/snapshots";
import { PART_BYTES, type SnapshotCaller } from "./snapshotCaller";

const ENDING = /\.(tar\.zst\.age|json)$/;
const COPY_BOTH = "copy both files that `quorate snapshot pull` wrote into one directory";

/**
 * The snapshot in the files that `snapshot pull` wrote, in place of all stores. Checks the files, and uploads nothing yet.
 * @param file either of the two files
 * @throws ConfigError when a file is missing or damaged
 */
export async function withSnapshotFile(snapshots: Snapshots, file: string): Promise<Snapshots & { name: string }> {
    const { snapshot, bundle } = await readSnapshotFiles(file);
    return {
        ...snapshots,
        name: snapshot.name,
        async contents() {
            const place = {
                name: bundle,
                host: await snapshots.reachableHost(),
                store: "",
                file: path.resolve(bundle),
            };
            return [{ place, snapshots: [snapshot] }];
        },
        checksum: () => Promise.resolve(snapshot.sha256),
        slice: (_place, _snapshot, part) => readPart(bundle, part),
    };
}

async function readSnapshotFiles(file: string): Promise<{ snapshot: SnapshotManifest; bundle: string }> {
    const refuse = (message: string) => new ConfigError("command line", [{ path: "--file", message }]);
    if (!ENDING.test(file)) throw refuse("must be the path of NAME.tar.zst.age or NAME.json");
    const [bundle, manifest] = [file.replace(ENDING, ".tar.zst.age"), file.replace(ENDING, ".json")];
    if (!existsSync(file)) throw refuse(`${file} does not exist`);
    if (!existsSync(manifest)) throw refuse(`the manifest ${manifest} is missing; ${COPY_BOTH}`);
    const text = readTextFile(manifest, { source: "--file", maxMiB: 1 });
    const snapshot = readManifest(text);
    // The name becomes a file name on hosts.
    if (snapshot === undefined || !/^\w[\w.-]*$/.test(snapshot.name)) {
        const unreadable = unreadableManifest(text.replaceAll("\n", "").trim());
        throw refuse(unreadable?.isNewer ? unreadable.why : `${manifest} is damaged, or not a snapshot's manifest`);
    }
    if (!existsSync(bundle)) throw refuse(`${bundle} is missing; ${COPY_BOTH}`);
    const { size } = statSync(bundle);
    if (size !== snapshot.bytes) {
        const problem = size < snapshot.bytes ? "truncated" : "damaged";
        throw refuse(`${bundle} is ${problem}: it has ${size} bytes, expected ${snapshot.bytes}; use another copy`);
    }
    const hash = createHash("sha256");
    try {
        for await (const chunk of createReadStream(bundle)) hash.update(chunk as Buffer);
    } catch (error) {
        throw refuse(`${bundle} cannot be read: ${errorLine(error)}`);
    }
    const found = hash.digest("hex");
    if (found === snapshot.sha256) return { snapshot, bundle };
    throw refuse(`${bundle} is damaged: its sha256 is ${found}, expected ${snapshot.sha256}; use another copy`);
}

function readPart(file: string, { offset, bytes }: FilePart): Promise<Buffer> {
    return buffer(createReadStream(file, { start: offset, end: offset + bytes - 1 }));
}

/** A snapshot, and who reads it for what. */
export interface SnapshotUse {
    /** The control plane that reads the snapshot. */
    readonly host: string;
    readonly place: SnapshotPlace;
    readonly snapshot: SnapshotManifest;
    /** Each purpose has its own uploaded copy, so that a verification never deletes the copy that a restore uses. */
    readonly purpose: "verify" | "restore";
    readonly report: Report;
}

/**
 * Runs `work` with the name of a store from which the host can read the snapshot. A file on this machine, or on another control plane's
 * disk, is uploaded first and deleted afterwards.
 */
export async function withSnapshotOn<T>(
    caller: SnapshotCaller,
    { host, place, snapshot, purpose, report }: SnapshotUse,
    work: (store: string) => Promise<T>,
): Promise<T> {
    if (place.file === undefined && (caller.hasStores || place.host === host)) return work(place.store);
    const [store, name, size] = [UPLOAD_STORE + purpose, bundleOf(snapshot), snapshot.bytes];
    try {
        for (let offset = 0; offset < size; offset += PART_BYTES) {
            report(`uploading the snapshot: ${Math.round((offset / size) * 100)} %`);
            const bytes = Math.min(PART_BYTES, size - offset);
            const part = await (place.file === undefined
                ? caller.bytes(place.host, ["slice", "", name, String(offset), String(bytes)])
                : readPart(place.file, { offset, bytes }));
            await caller.send(host, ["lay", store, name, String(offset), String(size)], part.toString("base64"));
        }
        return await work(store);
    } finally {
        // If this fails too, the host deletes the copy after a day.
        await caller.query(host, ["unlay", store, name]).catch(() => undefined);
    }
}
