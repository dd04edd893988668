import { resourceName } from "../ports/snapshots";

/** One copy of a snapshot. */
export interface Copy {
    readonly place: string;
    /** Missing if the copy is intact. */
    readonly problem?: string;
}

/** The content of the decrypted snapshot. */
export interface DecryptedContent {
    /** The number of objects of each kind; empty if they were not counted. */
    readonly objects: Readonly<Record<string, number>>;
    readonly problem?: string;
}

/** What `quorate snapshot verify` has found, as `-o json` prints it. */
export interface SnapshotVerification {
    readonly name: string;
    readonly sha256: string;
    readonly copies: readonly Copy[];
    /** Missing if there was no decryption key, or no intact copy. */
    readonly opened?: DecryptedContent;
}

/** The result as text. */
export function snapshotVerificationText({ name, copies, opened }: SnapshotVerification): string {
    const objects = Object.entries(opened?.objects ?? {})
        .filter(([kind]) => resourceName(kind) !== null)
        .toSorted(([, one], [, other]) => other - one);
    return [
        name,
        ...copies.map(({ place, problem }) => `  ${place}: ${problem ?? "checksum matches"}`),
        opened === undefined
            ? "  contents: not checked; that needs an intact copy, and its key in --key"
            : `  contents: ${opened.problem ?? "the database and the cluster's keys are intact"}`,
        ...objects.map(([kind, count]) => `  ${String(count).padStart(8)} ${resourceName(kind) ?? kind}`),
        "",
    ].join("\n");
}
