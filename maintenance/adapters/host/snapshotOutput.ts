import {
    readManifest,
    unreadableManifest,
    type RetentionDecision,
    type OpenedSnapshot,
    type PlaceContents,
} from "../../ports/snapshots";

import { counted, uidsIn } from "./restoreOutput";

/** One store in the output of the snapshot script's `list`, with the snapshots whose encrypted file is complete. */
export type ListedStore = Omit<PlaceContents, "place"> & { readonly store: string };

/** Parses the output of `list`: for each store its name, its files with their sizes, and its manifests. */
export function parseStores(stdout: string, stderr: string): ListedStore[] {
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
export function parseRetentionDecisions(stdout: string): RetentionDecision[] {
    return stdout.split("\n").flatMap((line) => {
        const [, decision, name = "", why = ""] = /^(keep|remove) (\S+) (.*)$/.exec(line) ?? [];
        return decision === "keep" || decision === "remove" ? [{ decision, name, why }] : [];
    });
}
