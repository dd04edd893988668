import { withSnapshotFile } from "../../../adapters/host/snapshotFile";
import { errorLine } from "../../../base/errors";
import { EXIT } from "../../../base/exitCodes";
import type { Io } from "../../../base/io";
import { findSnapshot, type SnapshotCluster, snapshotProblems } from "../../../ports/findSnapshot";
import type { SnapshotManifest, SnapshotPlace } from "../../../ports/snapshots";
import { dataText } from "../../../report/dataText";
import { withProgress } from "../../../report/progressLine";
import { type Copy, type DecryptedContent, snapshotVerificationText } from "../../../report/snapshotVerification";
import { readAgeKeyFile } from "../../ageKeyFile";
import { withSnapshots } from "../../hostsOfCluster";
import { type ClusterOptions, dataFormat } from "../../options/commonOptions";
import { storedIdentities } from "../../snapshotKeys";
import { usageError } from "../../usageError";

export interface VerifySnapshotOptions extends ClusterOptions {
    readonly file?: string;
    readonly key?: string;
    readonly deep: boolean;
}

/** Reads all copies of a snapshot and returns the exit status: 4 when one is damaged. @throws ConfigError */
export function runSnapshotVerify(name: string | undefined, options: VerifySnapshotOptions, io: Io): Promise<number> {
    const identities = readIdentities(options);
    return withSnapshots(options, io, (cluster) => verifySnapshot(cluster, name, options, io, identities));
}

/** {@link runSnapshotVerify} on an open cluster. */
export async function verifySnapshot(
    given: SnapshotCluster,
    name: string | undefined,
    options: VerifySnapshotOptions,
    io: Io,
    givenIdentities: string | undefined = readIdentities(options),
): Promise<number> {
    if (name !== undefined && options.file !== undefined)
        throw usageError("--file", "cannot be combined with a snapshot name");
    const pulled = options.file === undefined ? undefined : await withSnapshotFile(given.snapshots, options.file);
    const cluster = { ...given, snapshots: pulled ?? given.snapshots };
    const contents = await cluster.snapshots.contents();
    const { snapshot, places } = findSnapshot(contents, cluster.inventory, pulled?.name ?? name);
    const identities = givenIdentities ?? (await storedIdentities(io, snapshot.recipients));
    if (identities === undefined && options.deep) {
        const message = "needs the key that decrypts the snapshot; add --key FILE";
        throw usageError("--deep", message);
    }
    const copies: Copy[] = [];
    for (const place of places) copies.push(await readCopy(cluster, place, snapshot, io));
    const intact = places.find((_, index) => copies[index]?.problem === undefined);
    const opened =
        identities === undefined || intact === undefined
            ? undefined
            : await open(cluster, intact, snapshot, { identities, deep: options.deep }, io);
    const verification = { name: snapshot.name, sha256: snapshot.sha256, copies, ...(opened && { opened }) };
    const format = dataFormat(options);
    io.stdout.write(format === undefined ? snapshotVerificationText(verification) : dataText(verification, format));
    const problems = [...copies, ...(opened ? [opened] : [])].filter(({ problem }) => problem !== undefined);
    return problems.length === 0 ? EXIT.ok : EXIT.unhealthy;
}

/** @throws ConfigError for a file that holds no key */
function readIdentities({ key }: VerifySnapshotOptions): string | undefined {
    return key === undefined ? undefined : readAgeKeyFile(key);
}

async function readCopy(
    { snapshots }: SnapshotCluster,
    place: SnapshotPlace,
    snapshot: SnapshotManifest,
    io: Io,
): Promise<Copy> {
    try {
        const found = await withProgress(io, (report) => snapshots.checksum(place, snapshot, report));
        if (found === snapshot.sha256) return { place: place.name };
        const problem = `damaged: its sha256 is ${found}, expected ${snapshot.sha256}; take a new snapshot, and check the disks there`;
        return { place: place.name, problem };
    } catch (error) {
        return { place: place.name, problem: `cannot be read: ${errorLine(error)}` };
    }
}

async function open(
    { snapshots }: SnapshotCluster,
    place: SnapshotPlace,
    snapshot: SnapshotManifest,
    how: { readonly identities: string; readonly deep: boolean },
    io: Io,
): Promise<DecryptedContent> {
    try {
        const opened = await withProgress(io, (report) => snapshots.open(place, snapshot, how, report));
        const { objects } = opened;
        const wrong = snapshotProblems(opened, snapshot);
        return { objects, ...(wrong.length > 0 && { problem: wrong.join("; ") }) };
    } catch (error) {
        return { objects: {}, problem: `verification failed: ${errorLine(error)}` };
    }
}
