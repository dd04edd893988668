import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parseJournal, type JournalEntry } from "../../../maintenance/engine/journal/journal";
import type { ClusterLab } from "../clusterLab";

/** The IDs of all runs on this machine, the newest last. */
export function runs(lab: Pick<ClusterLab, "runs">): string[] {
    return existsSync(lab.runs) ? readdirSync(lab.runs).sort() : [];
}

/** The directory of the newest run. */
export function newestRun(lab: Pick<ClusterLab, "runs">): string {
    return path.join(lab.runs, runs(lab).at(-1) ?? "");
}

/** The newest run's journal so far. */
export function journal(lab: Pick<ClusterLab, "runs">): JournalEntry[] {
    const file = path.join(newestRun(lab), "journal.ndjson");
    return existsSync(file) ? parseJournal(readFileSync(file, "utf8")) : [];
}

/** The sizes of the batches that a run has started. */
export function batchSizes(entries: readonly JournalEntry[]): number[] {
    const states = entries.flatMap((entry) => (entry.kind === "host" && entry.state !== "back" ? [entry.state] : []));
    return (states.join("").match(/(away)+/g) ?? []).map((starts) => starts.length / "away".length);
}
