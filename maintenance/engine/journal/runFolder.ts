import { randomBytes } from "node:crypto";
import { accessSync, constants, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { ConfigError } from "../../../model/configError";
import type { Clock } from "../../base/clock";
import { operatorHome } from "../../base/operator";
import { parseJournal, type JournalEntry } from "./journal";

/**
 * The directory of a cluster's runs: `$XDG_STATE_HOME/quorate/<cluster>/runs`, by default under `~/.local/state`.
 * @throws ConfigError if the user has no home directory
 */
export function runsFolder(cluster: string, environment: NodeJS.ProcessEnv): string {
    return join(stateFolder(environment), cluster, "runs");
}

/** Everything that quorate stores on this machine. @throws ConfigError when the user has no home */
export function stateFolder(environment: NodeJS.ProcessEnv): string {
    return join(environment.XDG_STATE_HOME || join(operatorHome(), ".local/state"), "quorate");
}

/** A run ID that sorts by time: `20261121-220000-9f3a`. */
export function newRunId(clock: Clock): string {
    const [date = "", time = ""] = clock.now().toISOString().split(/[T.]/);
    return `${date.replaceAll("-", "")}-${time.replaceAll(":", "")}-${randomBytes(2).toString("hex")}`;
}

/** Creates the directory of all runs, readable only by its owner. @throws ConfigError if it is not writable */
export function makeRunsFolder(runs: string): void {
    try {
        mkdirSync(runs, { recursive: true, mode: 0o700 });
        accessSync(runs, constants.W_OK);
    } catch (error) {
        throw new ConfigError("environment", [
            {
                path: runs,
                message: `runs cannot be stored there: ${(error as Error).message}; set XDG_STATE_HOME to a persistent directory of your own`,
            },
        ]);
    }
}

/** Creates a run's directory, readable only by its owner. */
export function makeRunFolder(runs: string, runId: string): string {
    const folder = join(runs, runId);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    return folder;
}

/** The path of a run's journal. */
export function journalPath(runs: string, runId: string): string {
    return join(runs, runId, "journal.ndjson");
}

/** Ids of all runs on this machine, newest first. Within one second, the directory that changed last counts as the newest. */
export function runIds(runs: string): string[] {
    const start = (id: string): string => id.replace(/-[0-9a-f]{4}$/, "");
    const changedAt = (id: string): number => statSync(join(runs, id), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    try {
        return readdirSync(runs)
            .sort((one, other) => start(one).localeCompare(start(other), "en") || changedAt(one) - changedAt(other))
            .reverse();
    } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
        throw error;
    }
}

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
