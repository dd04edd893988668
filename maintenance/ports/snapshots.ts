import { z } from "zod";
import type { ClusterInventory } from "../../model/inventory";
import { versionProblem } from "../../model/storedFormat";
import { parseJson } from "../../model/attempt";
import type { Report } from "./report";

/** The unencrypted metadata file that is stored next to a snapshot. steps/snapshot/take.sh writes it. */
const manifestSchema = z.looseObject({
    format: z.literal(1).default(1),
    name: z.string(),
    cluster: z.string(),
    /** The cluster ID, which distinguishes clusters with the same name; empty for clusters from early versions. */
    founding: z.string(),
    caHash: z.string(),
    takenAt: z.iso.datetime(),
    /** The host whose etcd member it was taken from. */
    host: z.string(),
    kubernetes: z.string(),
    etcd: z.string(),
    database: z.looseObject({ revision: z.number(), totalKey: z.number(), totalSize: z.number() }),
    databaseSha256: z.string(),
    /** The size of the encrypted file. */
    bytes: z.number(),
    sha256: z.string(),
    recipients: z.array(z.string()),
    contents: z.array(z.string()),
    /** From `snapshot create --label`. */
    label: z.string().optional(),
});

export type SnapshotManifest = z.output<typeof manifestSchema>;

/** Name of the encrypted file. */
export function bundleOf({ name }: Pick<SnapshotManifest, "name">): string {
    return `${name}.tar.zst.age`;
}

/** Whether `snapshot create` took it, so that it has the retention of on-demand snapshots. */
export function isOnDemand(name: string): boolean {
    return name.endsWith(".on-demand");
}

/** Whether keys are configured, and none of them decrypts the snapshot. The key that does may have been lost. */
export function isForFormerKey(
    { recipients }: SnapshotManifest,
    { snapshotRecipients = [] }: ClusterInventory,
): boolean {
    return snapshotRecipients.length > 0 && !snapshotRecipients.some((key) => recipients.includes(key));
}

/** The time in a snapshot's name; null if the text is not a snapshot's name. */
export function snapshotTime(name: string): Date | null {
    const [, year, month, day, hour, minute, second] = /-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-/.exec(name) ?? [];
    return year === undefined ? null : new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
}

/** The result of a control plane's last check of whether a snapshot is due. */
export interface SnapshotCheck {
    readonly lookedAt: Date;
    /**
     * By store, the time of its newest complete snapshot. Null if it has none; missing if the store did not respond.
     */
    readonly newest: Readonly<Record<string, Date | null>>;
    /** The error; undefined if there was none. */
    readonly failure: string | undefined;
}

/** A location of snapshots: a store, or a control plane's own disk. */
export interface SnapshotPlace {
    /** The name of the store or of the control plane. */
    readonly name: string;
    /** The control plane through which quorate accesses it. */
    readonly host: string;
    /** Its name in the snapshot script on that host. */
    readonly store: string;
    /** Path of the encrypted file on this machine, for a snapshot that was pulled; `host` then decrypts an upload of it. */
    readonly file?: string;
}

/** The manifest of a snapshot that this quorate cannot use. */
export interface UnreadableManifest {
    /** The snapshot's name; missing if the manifest does not reveal it. */
    readonly name?: string | undefined;
    /** Whether it has a newer format; otherwise it is damaged. */
    readonly isNewer: boolean;
    /** Names the file and says what to do. */
    readonly why: string;
}

/** The snapshots in one location, the newest first. */
export interface PlaceContents {
    readonly place: SnapshotPlace;
    readonly snapshots: readonly SnapshotManifest[];
    /** Missing when there are none. */
    readonly unreadable?: readonly UnreadableManifest[];
    /** Why the location could not be listed; missing if it was. */
    readonly why?: string;
}

/** The retention policy's decision about one snapshot. */
export interface RetentionDecision {
    readonly decision: "keep" | "remove";
    readonly name: string;
    readonly why: string;
}

/** Parses a manifest; undefined if the line is not one, or has a newer format. */
export function readManifest(line: string): SnapshotManifest | undefined {
    return parseJson(manifestSchema, line);
}

/** Why {@link readManifest} cannot read a line; undefined if it can, or if the line is JSON of something other than a snapshot. */
export function unreadableManifest(line: string): UnreadableManifest | undefined {
    if (readManifest(line) !== undefined) return undefined;
    const name = /"name":\s*"([\w.-]+-\d{8}T\d{6}Z-[\w.-]+)"/.exec(line)?.[1];
    const file = name === undefined ? "a manifest" : `${name}.json`;
    const format = /^\{.*?"format":\s*(\d+)/.exec(line)?.[1];
    const problem = versionProblem("snapshot", { format });
    if (problem !== undefined) return { name, isNewer: true, why: `${file}: format ${problem}` };
    if (name === undefined && format === undefined) return undefined;
    return { name, isNewer: false, why: `${file} is damaged; replace it with a copy from another store, or delete it` };
}

/** Everything that a place holds or may hold and that is missing from its `snapshots`, as messages. */
export function unreadIn({ why, unreadable = [] }: PlaceContents): readonly string[] {
    return [...(why === undefined ? [] : [why]), ...unreadable.map((manifest) => manifest.why)];
}

/** The snapshot operations that run on control planes. */
export interface Snapshots {
    /**
     * Lists each location's snapshots of clusters with this cluster's name, or with the name `cluster`.
     * @throws if no control plane responds
     */
    contents(cluster?: string): Promise<readonly PlaceContents[]>;
    /** The first control plane that responds; contacts no store. */
    reachableHost(): Promise<string>;
    /**
     * Takes a snapshot now, and returns its name.
     * @param host the host whose member to use; by default the first that can take it
     * @param warn receives why a control plane could not; by default `report`
     */
    create(host: string | undefined, report: Report, label?: string, warn?: Report): Promise<string>;
    /** The SHA-256 of the encrypted file, as read back from its location. */
    checksum(place: SnapshotPlace, snapshot: SnapshotManifest, report: Report): Promise<string>;
    /** The retention decision for each snapshot of this cluster in a location. */
    retentionDecisions(place: SnapshotPlace): Promise<readonly RetentionDecision[]>;
    /** Removes what the policy does not keep. */
    prune(place: SnapshotPlace): Promise<void>;
    /**
     * Decrypts a snapshot on a control plane, and checks its database. The host receives only this file's key, never
     * the operator's secret keys.
     */
    open(place: SnapshotPlace, snapshot: SnapshotManifest, how: OpenOptions, report: Report): Promise<OpenedSnapshot>;
    /** A part of the encrypted file. */
    slice(place: SnapshotPlace, snapshot: SnapshotManifest, part: FilePart): Promise<Buffer>;
}

export interface OpenOptions {
    /** Secret keys, in the format of `age-keygen`. */
    readonly identities: string;
    /** Also restores it into a temporary etcd, and counts the objects. */
    readonly deep: boolean;
}

/** What was found in a snapshot. */
export interface OpenedSnapshot {
    readonly databaseSha256: string;
    /** The hash of the CA whose key it contains, in the inventory's format. */
    readonly caHash: string;
    /** The cluster's inventory at the time of the snapshot, as JSON. */
    readonly inventory: string;
    /** The number of objects of each kind, by etcd key prefix; empty without `deep`. */
    readonly objects: Readonly<Record<string, number>>;
    /** The UIDs of at most 100 namespaces, by name; empty without `deep`. */
    readonly uids: Readonly<Record<string, string>>;
    /** Which control planes lack one of the snapshot's encryption keys, and what to add. */
    readonly encryptionProblems?: readonly string[];
    /** Its Secrets may be encrypted with a key that a rotation has retired since. */
    readonly hasRetiredKeys?: boolean;
}

export interface FilePart {
    readonly offset: number;
    readonly bytes: number;
}

/** Prefixes of etcd keys that differ from the resource's name; null for the API server's internal records. */
const RESOURCES = new Map([
    ["minions", "nodes"],
    ["controllers", "replicationcontrollers"],
    ["ingress", "ingresses"],
    ["masterleases", null],
    ["peerserverleases", null],
    ["ranges", null],
]);

/** The name that kubectl has for a kind of {@link OpenedSnapshot.objects}; null if it is not a Kubernetes resource. */
export function resourceName(kind: string): string | null {
    const name = RESOURCES.get(kind);
    return name === undefined ? kind : name;
}
