import { readFileSync } from "node:fs";
import { parseJournal, type JournalEntry } from "./journal";
import { journalPath } from "./runFolder";

/** Whether the run has finished or was aborted. A run that has only stopped can be resumed. */
export function isOver(entries: readonly JournalEntry[]): boolean {
    const last = entries.findLast(({ kind }) => kind === "end");
    return last?.kind === "end" && last.outcome !== "stopped";
}

/** Like {@link isOver}, from the run's directory on this machine; false for a run on another machine. */
export function hasEnded(runs: string, runId: string): boolean {
    return isOver(readRun(runs, runId));
}

/** Reads a run's journal on this machine, even while another process writes it; empty if there is none. */
export function readRun(runs: string, runId: string): JournalEntry[] {
    const path = journalPath(runs, runId);
    try {
        return parseJournal(readFileSync(path, "utf8"), path);
    } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
        throw error;
    }
}
