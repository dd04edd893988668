import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { shellQuote } from "../../../steps/shellQuote";
import { keyFingerprintsScript } from "../../../steps/snapshot/snapshotScripts";
import { EXTRACT_COMMAND } from "../../../steps/snapshot/uninstalledProgram";
import { errorLine } from "../../base/errors";
import { distributionOf } from "../../ports/distributions/distribution";
import { missingProviders } from "../../ports/encryptionConfiguration";
import {
    bundleOf,
    type PlaceContents,
    type SnapshotManifest,
    type SnapshotPlace,
    type Snapshots,
    readManifest,
    unreadableManifest,
    type RetentionDecision,
    type OpenedSnapshot,
} from "../../ports/snapshots";
import { execOk, type Remote, RemoteError, type RemoteHost, tail, UnreachableError } from "../ssh/remote";
import { LONG, SnapshotCaller, type SnapshotCallerOptions } from "./snapshotCaller";
import { type SnapshotUse, withSnapshotOn } from "./snapshotFile";
import { headerFor } from "./snapshotHeader";
import { counted, uidsIn } from "./restoreOutput";

/** Snapshot operations through the snapshot script on the control planes, over SSH. */
export function openSnapshots(remote: Remote, options: SnapshotCallerOptions): Snapshots {
    const { clusterName, foundingId = "" } = options.inventory;
    const hosts = inventoryHosts(options.inventory, "control-plane");
    const caller = new SnapshotCaller(remote, options);
    const { hasStores } = caller;

    const contentsBy = async (host: string, wanted: string): Promise<PlaceContents[]> => {
        const { code, stdout, stderr } = await caller.answer(host, ["list", wanted]);
        const stores = parseStores(stdout, stderr);
        if (stores.length === 0) throw new RemoteError(host, "snapshot list printed nothing", code, tail(stderr));
        return stores.map(({ store, snapshots, ...rest }) => ({
            place: { name: hasStores ? store : host, host, store },
            snapshots: snapshots.filter(({ cluster }) => cluster === wanted),
            ...rest,
        }));
    };
    const ownDisk = (host: string, wanted: string) =>
        contentsBy(host, wanted).catch((error: unknown): PlaceContents[] => [
            { place: { name: host, host, store: "" }, snapshots: [], why: errorLine(error) },
        ]);
    /**
     * Reports the control planes that lack one of these encryption keys. An unreachable host is skipped: a restore
     * needs that host, and checks again there. A key that a rotation has retired is no problem: a restore brings it along.
     */
    const missingKeys = async (needed: readonly string[]) => {
        if (needed.length === 0) return { encryptionProblems: [] };
        const readFingerprints = (host: RemoteHost) =>
            execOk(remote, host, keyFingerprintsScript(), { timeout: options.timeout });
        const found = await Promise.all(hosts.map((host) => readFingerprints(host).catch(() => undefined)));
        const names = hosts.flatMap(({ name }, at) =>
            needed.every((key) => found[at]?.includes(key) ?? true) ? [] : name,
        );
        const problem = `its Secrets are encrypted with a key that is missing from /etc/kubernetes/quorate/encryption.yaml on ${names.join(", ")}; add that key there, or use a later snapshot`;
        if (names.length > 0 && found.some((text) => /^rotated$/m.test(text ?? "")))
            return { encryptionProblems: [], hasRetiredKeys: true };
        return { encryptionProblems: names.length === 0 ? [] : [problem] };
    };

    return {
        async contents(wanted = clusterName) {
            if (hasStores) return caller.any((host) => contentsBy(host, wanted));
            return (await Promise.all(hosts.map(({ name }) => ownDisk(name, wanted)))).flat();
        },
        reachableHost: () => caller.any((host) => caller.answer(host, ["progress"]).then(() => host)),
        async create(host, report, label, warn = report) {
            const take = (name: string) =>
                caller.watch(name, ["create", ...(label === undefined ? [] : [label])], report);
            return (await (host === undefined ? caller.takeOnAny(take, warn) : take(host))).trim();
        },
        async checksum({ host, store }, snapshot, report) {
            return (await caller.watch(host, ["checksum", store, bundleOf(snapshot)], report)).trim();
        },
        async retentionDecisions({ host, store }: SnapshotPlace) {
            return parseRetentionDecisions(await caller.query(host, ["judged", store]));
        },
        async prune({ host, store }) {
            await caller.query(host, ["prune", store], LONG);
        },
        async open(place, snapshot, { identities, deep }, report) {
            const use = { host: place.host, place, snapshot, identities, purpose: "verify", report } as const;
            const output = await decryptOn(caller, use, deep ? ["deep"] : []);
            if (!distributionOf(options.inventory).snapshots.areInstalled) {
                const taken = Buffer.from(/^encryption (\S*)$/m.exec(output)?.[1] ?? "", "base64").toString();
                const problems = await encryptionProblems(remote, options.inventory, taken);
                return { ...parseOpened(output), encryptionProblems: problems };
            }
            // A restore of another cluster's snapshot brings its keys along.
            const needed = snapshot.founding === foundingId ? (output.match(/^key \w+$/gm) ?? []) : [];
            return { ...parseOpened(output), ...(await missingKeys(needed)) };
        },
        slice({ host, store }, snapshot, { offset, bytes }) {
            return caller.bytes(host, ["slice", store, bundleOf(snapshot), String(offset), String(bytes)]);
        },
    };
}

/**
 * Decrypts a snapshot on a control plane, and returns the output of the script's `inspected` or `prepare`.
 * @param more the subcommand's arguments after the key
 */
export function decryptOn(
    caller: SnapshotCaller,
    use: SnapshotUse & { readonly identities: string },
    more: readonly string[],
): Promise<string> {
    const { host, snapshot, identities, purpose, report } = use;
    const verb = purpose === "verify" ? "inspected" : "prepare";
    return withSnapshotOn(caller, use, async (store) => {
        const key = await openingKey(caller, { host, store }, snapshot, identities);
        const size = String(snapshot.database.totalSize);
        return caller.watch(host, [verb, store, snapshot.name, size, ...key, ...more], report);
    });
}

/**
 * Arguments for the snapshot script that let a host decrypt this one snapshot, and no other file.
 * @param identities secret keys, in the format of `age-keygen`
 */
async function openingKey(
    caller: SnapshotCaller,
    { host, store }: Pick<SnapshotPlace, "host" | "store">,
    { name, recipients }: SnapshotManifest,
    identities: string,
): Promise<readonly string[]> {
    // The host returns a public key that it generates for this purpose, and the start of the file.
    const [recipient = "", fileStart = ""] = (await caller.query(host, ["header", store, name])).split("\n");
    const { header, ownLength } = await headerFor(Buffer.from(fileStart, "base64"), identities, recipient).catch(
        (cause: unknown) => {
            const why = errorLine(cause);
            if (!why.includes("no identity matched")) throw cause;
            throw new Error(`${why}; pass --key with the secret key of ${recipients.join(" or ")}`, { cause });
        },
    );
    return [recipient, String(ownLength), header.toString("base64")];
}

/**
 * Why API servers of another installer could not read a snapshot's objects, and what to do. Their files are never changed, and are read
 * only into memory. An unreachable host is skipped; a restore refuses it anyway.
 * @param taken the snapshot's encryption file; empty if it has none
 */
async function encryptionProblems(remote: Remote, inventory: ClusterInventory, taken: string): Promise<string[]> {
    const hosts = inventoryHosts(inventory, "control-plane");
    const found = await Promise.all(
        hosts.map(async (host) => ({ host, problem: await problemOn(remote, host, taken) })),
    );
    const failing = found.filter(({ problem }) => problem !== "");
    return [...Map.groupBy(failing, ({ problem }) => problem)].map(
        ([problem, same]) => `on ${same.map(({ host }) => host.name).join(", ")}, ${problem}`,
    );
}

async function problemOn(remote: Remote, host: InventoryHost, taken: string): Promise<string> {
    const file = layoutOf(host).encryptionFile;
    try {
        const options = { what: `reading ${file}`, isOutputSecret: true };
        const current = file === undefined ? "" : await execOk(remote, host, `cat ${shellQuote(file)}`, options);
        const missing = missingProviders(taken, current).join(", ");
        if (missing === "") return "";
        const source = `\`${EXTRACT_COMMAND}O quorate/encryption.yaml\` prints the snapshot's file after \`quorate snapshot pull\``;
        if (file === undefined)
            return `no encryption file is configured, and the snapshot needs ${missing}: set --encryption-provider-config and layout.encryptionFile (${source})`;
        return `${file} lacks ${missing}, which the snapshot needs: add that after the current providers and keys${taken === "" ? "" : ` (${source})`}`;
    } catch (error) {
        return error instanceof UnreachableError ? "" : `the encryption keys cannot be compared: ${errorLine(error)}`;
    }
}

/** One store in the output of the snapshot script's `list`, with the snapshots whose encrypted file is complete. */
type ListedStore = Omit<PlaceContents, "place"> & { readonly store: string };

/** Parses the output of `list`: for each store its name, its files with their sizes, and its manifests. */
function parseStores(stdout: string, stderr: string): ListedStore[] {
    const [, ...sections] = `\n${stdout}`.split("\nstore ");
    return sections.map((section) => {
        const [store = "", ...lines] = section.split("\n");
        const why = stderr.split("\n").find((line) => line.startsWith(`${store} `));
        const snapshots = lines
            .filter((line) => line.startsWith("{"))
            .flatMap((line) => readManifest(line) ?? [])
            .filter(({ name, bytes }) => lines.includes(`file ${bytes} ${name}.tar.zst.age`))
            .toSorted((left, right) => right.takenAt.localeCompare(left.takenAt));
        // A store that failed may have sent half a line.
        const unreadable = lines
            .flatMap((line) => unreadableManifest(line) ?? [])
            .filter(({ isNewer }) => isNewer || why === undefined);
        return {
            store,
            snapshots,
            ...(unreadable.length > 0 && { unreadable }),
            ...(why !== undefined && { why: why.slice(store.length + 1) }),
        };
    });
}

/** Parses the output of `inspected`. */
export function parseOpened(stdout: string): OpenedSnapshot {
    return {
        databaseSha256: /^sha256 (\S+)$/m.exec(stdout)?.[1] ?? "",
        caHash: /^authority (\S+)$/m.exec(stdout)?.[1] ?? "",
        inventory: /^inventory (.*)$/m.exec(stdout)?.[1] ?? "",
        objects: counted(stdout, "objects"),
        // Until its next `pulumi up`, a host may have a script that takes a UUID in a name for the UID.
        uids: Object.fromEntries(Object.entries(uidsIn(stdout)).filter(([name, uid]) => !name.includes(uid))),
    };
}

/** Parses the output of `judged`: the retention decision for each snapshot. */
function parseRetentionDecisions(stdout: string): RetentionDecision[] {
    return stdout.split("\n").flatMap((line) => {
        const [, decision, name = "", why = ""] = /^(keep|remove) (\S+) (.*)$/.exec(line) ?? [];
        return decision === "keep" || decision === "remove" ? [{ decision, name, why }] : [];
    });
}
