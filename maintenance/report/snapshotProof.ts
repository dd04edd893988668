import { resourceName } from "../cluster/snapshots";

/** One copy of a snapshot. */
export interface Copy {
    readonly place: string;
    /** What is wrong with it; missing when it is as it was taken. */
    readonly problem?: string;
}

/** What was found inside. */
export interface Opened {
    /** How many of each kind; empty when nobody counted. */
    readonly objects: Readonly<Record<string, number>>;
    readonly problem?: string;
}

/** What `quorate snapshot verify` has found, as `-o json` prints it. */
export interface SnapshotProof {
    readonly name: string;
    readonly sha256: string;
    readonly copies: readonly Copy[];
    /** Missing when nobody had a key, or no copy was whole. */
    readonly opened?: Opened;
}

/** The same for people. */
export function snapshotProof({ name, copies, opened }: SnapshotProof): string {
    const objects = Object.entries(opened?.objects ?? {})
        .filter(([kind]) => resourceName(kind) !== null)
        .toSorted(([, one], [, other]) => other - one);
    return [
        name,
        ...copies.map(({ place, problem }) => `  ${place}: ${problem ?? "checksum matches"}`),
        ...(opened === undefined
            ? []
            : [`  contents: ${opened.problem ?? "the database and the cluster's keys are intact"}`]),
        ...objects.map(([kind, count]) => `  ${String(count).padStart(8)} ${resourceName(kind) ?? kind}`),
        "",
    ].join("\n");
}
