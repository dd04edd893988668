import type { CarriedOver, NewerObjects, OtherCluster } from "../ports/restore";
import { resourceName, type SnapshotManifest } from "../ports/snapshots";

/** What a restore would do, as `-o json` prints it. */
export interface RestorePlan {
    readonly snapshot: SnapshotManifest;
    readonly hosts: readonly string[];
    /**
     * The etcd revisions that would be lost. Missing if no member responds, or the snapshot is from another cluster.
     */
    readonly changesLost?: number;
    /**
     * For each kind that differs: the objects in the snapshot, those that exist now, and how many of these are newer.
     */
    readonly objects: readonly ObjectCount[];
    /** The cluster that the snapshot is from, if it is not this one. */
    readonly other?: OtherCluster;
}

export interface ObjectCount {
    readonly kind: string;
    readonly before: number;
    readonly now: number;
    /** Missing when the snapshot is another cluster's, whose revisions say nothing about this one. */
    readonly newer?: number;
}

/** Kinds whose loss does not matter: Leases are renewed constantly, and Events expire after an hour. */
const EPHEMERAL_KINDS = ["leases", "events", "masterleases", "peerserverleases"];

const JOBS_UNKNOWN =
    "Every Job that was running in the snapshot comes back suspended, and is named. CronJobs skip their missed runs.";
/** By the state of the API before the restore. */
const CARRIED_OVER = {
    up: [
        "Personal kubeconfigs from after the snapshot stop working. Revoked users stay revoked, and a pause of the timers stays.",
        "Running Jobs of the snapshot that have since finished, advanced or been deleted come back suspended, and are named. CronJobs repeat no finished run.",
    ],
    down: [
        "The API is down, so what has happened since the snapshot is not known.",
        "Users who were revoked since get their access back; the restore lists all users. A pause of the timers is as in the snapshot.",
        JOBS_UNKNOWN,
    ],
};

/**
 * Compares a snapshot with the cluster. Pure.
 * @param before the snapshot's objects by kind
 * @param today undefined if no etcd member responds
 * @param other the cluster that the snapshot is from, if it is not this one
 */
export function restorePlan(
    snapshot: SnapshotManifest,
    hosts: readonly string[],
    before: Readonly<Record<string, number>>,
    today: NewerObjects | undefined,
    other?: OtherCluster,
): RestorePlan {
    const same = { snapshot, hosts, ...(other && { other }) };
    if (today === undefined) return { ...same, objects: [] };
    const { now, newer, revision } = today;
    const kinds = [...new Set([...Object.keys(before), ...Object.keys(now)])]
        .filter((kind) => !EPHEMERAL_KINDS.includes(kind))
        .toSorted();
    const count = (kind: string) => ({ kind, before: before[kind] ?? 0, now: now[kind] ?? 0 });
    if (other !== undefined) return { ...same, objects: kinds.map(count).filter((each) => each.before !== each.now) };
    return {
        ...same,
        changesLost: Math.max(revision - snapshot.database.revision, 0),
        objects: kinds
            .map((kind) => ({ ...count(kind), newer: newer[kind] ?? 0 }))
            .filter((each) => each.newer > 0 || each.before !== each.now),
    };
}

/**
 * The plan as text.
 * @param now for the snapshot's age
 * @param api missing for an interrupted restore, which may have stopped the API itself
 */
export function restorePlanText(
    { snapshot, hosts, changesLost, objects: counts, other }: RestorePlan,
    now: Date,
    api?: keyof typeof CARRIED_OVER,
): string {
    const objects = counts
        .flatMap((count) => {
            const kind = resourceName(count.kind);
            return kind === null ? [] : [{ ...count, kind }];
        })
        .toSorted((left, right) => left.kind.localeCompare(right.kind));
    const { name, takenAt, database } = snapshot;
    const minutes = Math.max(Math.round((now.getTime() - Date.parse(takenAt)) / 60_000), 0);
    const age = minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
    const width = Math.max(...objects.map(({ kind }) => kind.length), 4);
    const line = (kind: string, ...cells: readonly (string | number)[]) =>
        `  ${kind.padEnd(width)} ${cells.map((count) => String(count).padStart(12)).join("")}`;
    return [
        `Would restore ${name} on ${hosts.join(", ")}: taken at ${takenAt}, ${age} ago, at revision ${database.revision}.`,
        ...(other === undefined ? [lostText(changesLost), ...(api ? CARRIED_OVER[api] : [])] : otherText(other)),
        ...(objects.length === 0 ? [] : [line("kind", "snapshot", "now", ...(other === undefined ? ["newer"] : []))]),
        ...objects.map(({ kind, before, now: today, newer }) =>
            line(kind, before, today, ...(newer === undefined ? [] : [newer])),
        ),
        other === undefined
            ? "The API is down while etcd restarts; pods keep running. etcd's current data is kept on each host."
            : "The API is down for some minutes. etcd's current data is kept on each host.",
    ].join("\n");
}

function lostText(changesLost: number | undefined): string {
    return changesLost === undefined
        ? "No etcd member responds, so the changes that would be lost cannot be counted."
        : `${changesLost} later changes would be lost. Deleted objects come back.`;
}

function otherText({ cluster, sameNodes, lostNodes }: OtherCluster): readonly string[] {
    return [
        `It is a snapshot of another cluster, ${cluster}. This one keeps its certificates, keys, nodes and add-ons; its other objects are lost.`,
        ...(sameNodes.length === 0 ? [] : [`Pods of ${sameNodes.join(", ")} restart on the nodes with these names.`]),
        ...(lostNodes.length === 0
            ? []
            : [`${lostNodes.join(", ")} are gone; their pods are recreated on other nodes.`]),
        "Tokens in Secrets are reissued: clients outside the cluster need the new ones, and users need new personal kubeconfigs.",
        JOBS_UNKNOWN,
    ];
}

/** What the operator must know about the users and Jobs of a restored cluster. */
export function carriedOverLines({ isKnown, users, jobs, unreadable }: CarriedOver): string[] {
    const line = (names: readonly string[], text: string, next = "") =>
        names.length === 0 ? [] : [`${text}: ${names.join(", ")}${next}`];
    const unknown = "what has happened since the snapshot is not known";
    const why = isKnown ? "these Jobs would repeat their work" : `${unknown}, so these Jobs may have finished`;
    const risk = "; their Jobs may run again, and revoked users may be back";
    return [
        ...(isKnown
            ? line(users, "these users of the snapshot did not exist before this restore, and stay revoked")
            : line(users, `${unknown}, so all its users are back`, "; check them with `quorate users list`")),
        ...line(jobs, `${why}, and are suspended`, "; delete each, or set its spec.suspend to false to run it"),
        ...line(unreadable, "objects that are encrypted in etcd were not checked", risk),
    ];
}

/**
 * The restored objects belong to stacks whose Kubernetes providers still have the lost cluster's `clusterIdentifier`.
 * @param foundingId this cluster's identifier, in hex digits
 */
export function workloadStacksText(foundingId: string): string {
    const filter = `(.deployment.resources[] | .inputs, .outputs | select(.clusterIdentifier)).clusterIdentifier = "${foundingId}"`;
    return [
        "Pulumi would create the restored objects again; before you update a stack with workloads, run this in its directory:",
        `  pulumi stack export --stack STACK | jq '${filter}' | pulumi stack import --stack STACK`,
    ].join("\n");
}
