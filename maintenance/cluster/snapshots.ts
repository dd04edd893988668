import { z } from "zod";
import { versionProblem } from "../../model/storedFormat";
import type { Report } from "./report";

/** What a snapshot says of itself in the clear, in the file beside it; steps/snapshot/take.sh writes it. */
const manifestSchema = z.looseObject({
    format: z.literal(1).default(1),
    name: z.string(),
    cluster: z.string(),
    /** Tells clusters of one name apart; empty for those of early versions. */
    founding: z.string(),
    caHash: z.string(),
    takenAt: z.iso.datetime(),
    /** Whose etcd member it was taken from. */
    host: z.string(),
    kubernetes: z.string(),
    etcd: z.string(),
    database: z.looseObject({ revision: z.number(), totalKey: z.number(), totalSize: z.number() }),
    databaseSha256: z.string(),
    /** Of the encrypted file. */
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

/** When a snapshot was taken, by its name; null for what is no such name. */
export function momentOf(name: string): Date | null {
    const [, year, month, day, hour, minute, second] = /-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-/.exec(name) ?? [];
    return year === undefined ? null : new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
}

/** What a control plane found when it looked last whether a snapshot is due. */
export interface SnapshotLook {
    readonly lookedAt: Date;
    /** By store, when its newest whole snapshot was taken; null: it has none. Missing: it did not say. */
    readonly newest: Readonly<Record<string, Date | null>>;
    /** What was in the way; empty when nothing was. */
    readonly failure: string;
}

/** Where snapshots lie: a store, or a control plane's own disk. */
export interface SnapshotPlace {
    /** Of the store, or of the control plane. */
    readonly name: string;
    /** The control plane that is asked for it. */
    readonly host: string;
    /** What its program calls it. */
    readonly store: string;
    /** Path of the encrypted file on this machine, for a snapshot that was pulled; `host` then decrypts an upload of it. */
    readonly file?: string;
}

/** The manifest of a snapshot that this quorate cannot use. */
export interface UnreadableManifest {
    /** Of the snapshot; missing when the manifest does not reveal it. */
    readonly name?: string | undefined;
    /** Whether it has a newer format; otherwise it is damaged. */
    readonly isNewer: boolean;
    /** Names the file and says what to do. */
    readonly why: string;
}

/** What lies in a place, the newest first. */
export interface PlaceContents {
    readonly place: SnapshotPlace;
    readonly snapshots: readonly SnapshotManifest[];
    /** Missing when there are none. */
    readonly unreadable?: readonly UnreadableManifest[];
    /** Why nobody knows; missing when it was asked. */
    readonly why?: string;
}

/** Whether one stays, and why. */
export interface Judgement {
    readonly decision: "keep" | "remove";
    readonly name: string;
    readonly why: string;
}

/** Reads a manifest; undefined for what is none, or of a later version. */
export function readManifest(line: string): SnapshotManifest | undefined {
    try {
        return manifestSchema.safeParse(JSON.parse(line)).data;
    } catch {
        return undefined;
    }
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

/** What control planes do about snapshots, when they are asked. */
export interface Snapshots {
    /**
     * Every place with what it has of clusters of this name, or of another one.
     * @throws when no control plane can tell
     */
    contents(cluster?: string): Promise<readonly PlaceContents[]>;
    /** The first control plane that responds; contacts no store. */
    reachableHost(): Promise<string>;
    /** Takes one now and returns its name. @param host whose member is asked; the first that can be reached when left out */
    create(host: string | undefined, report: Report, label?: string): Promise<string>;
    /** The sha256 of the encrypted file as its place gives it back. */
    checksum(place: SnapshotPlace, snapshot: SnapshotManifest, report: Report): Promise<string>;
    /** What the policy says of each snapshot of this cluster there. */
    judged(place: SnapshotPlace): Promise<readonly Judgement[]>;
    /** Removes what the policy does not keep. */
    prune(place: SnapshotPlace): Promise<void>;
    /**
     * Has a control plane open it, which gets a key for this one file and not those that are given here, and check its database.
     */
    open(place: SnapshotPlace, snapshot: SnapshotManifest, how: OpenOptions, report: Report): Promise<OpenedSnapshot>;
    /** A part of the encrypted file. */
    slice(place: SnapshotPlace, snapshot: SnapshotManifest, part: FilePart): Promise<Buffer>;
}

export interface OpenOptions {
    /** Secret keys as `age-keygen` writes them. */
    readonly identities: string;
    /** Restores it into an etcd of its own as well, and counts objects. */
    readonly deep: boolean;
}

/** What was found in a snapshot. */
export interface OpenedSnapshot {
    readonly databaseSha256: string;
    /** Hash of the certificate authority whose key is inside, as inventories have it. */
    readonly caHash: string;
    /** Of the cluster as it was when the snapshot was taken, in JSON. */
    readonly inventory: string;
    /** How many of each kind a restored etcd has, by its keys; empty unless asked for. */
    readonly objects: Readonly<Record<string, number>>;
    /** UIDs of namespaces by their names, of a hundred at most; empty unless asked for. */
    readonly uids: Readonly<Record<string, string>>;
    /** Which control planes lack one of the snapshot's encryption keys, and what to add. */
    readonly encryptionProblems?: readonly string[];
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
