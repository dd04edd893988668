import { gunzipSync, gzipSync } from "node:zlib";
import { attempt } from "../../../model/attempt";
import { type JournalEntry, parseJournal } from "./journal";

// The copy of a journal that a run publishes in the cluster, from which another machine can abort it.

/** Half of what a ConfigMap can hold. */
const MAX_COPY_BYTES = 512 * 1024;
const MAX_JOURNAL_BYTES = 64 * 1024 * 1024;

/**
 * What an abort needs of a journal, compressed. Of hosts that were finished before the latest one started, it keeps only
 * the state, so the size does not grow with the run.
 * @returns undefined for a journal that cannot be resumed, or is too large
 */
export function packJournal(entries: readonly JournalEntry[]): string | undefined {
    if (entries[0]?.kind !== "run") return undefined;
    const latest = entries.findLastIndex((entry) => entry.kind === "host" && entry.state === "away");
    const finished = new Set(
        entries.flatMap((entry, index) => (index < latest && isFinal(entry) && "host" in entry ? [entry.host] : [])),
    );
    const kept = entries.filter((entry) => !("host" in entry && finished.has(entry.host)) || isFinal(entry));
    const text = kept.map((entry) => `${JSON.stringify(withoutCommands(entry))}\n`).join("");
    const copy = gzipSync(text).toString("base64");
    return copy.length > MAX_COPY_BYTES ? undefined : copy;
}

/**
 * Reads what {@link packJournal} has written; undefined if it is damaged.
 * @throws StoredFormatError for the journal of a newer version
 */
export function unpackJournal(copy: string): JournalEntry[] | undefined {
    const packed = Buffer.from(copy, "base64");
    const text = attempt(() => gunzipSync(packed, { maxOutputLength: MAX_JOURNAL_BYTES }).toString());
    if (text === undefined) return undefined;
    return parseJournal(text, "the journal in ConfigMap kube-system/quorate-run").map(withoutCommands);
}

function isFinal(entry: JournalEntry): boolean {
    return entry.kind === "host" && (entry.state === "done" || entry.state === "skipped");
}

/**
 * Drops the hooks, the route to request, and the errors that may quote them. They may hold a secret, and no command is
 * ever taken from the cluster.
 */
function withoutCommands(entry: JournalEntry): JournalEntry {
    if (entry.kind === "note") return entry;
    if (entry.kind !== "run") return { ...entry, detail: undefined };
    const dropped = { hookBefore: undefined, hookAfter: undefined, route: undefined };
    return { ...entry, settings: { ...(entry.settings as object), ...dropped } };
}
