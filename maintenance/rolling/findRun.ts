import { ConfigError } from "../../model/configError";
import { StoredFormatError } from "../../model/storedFormat";
import { isUpRun } from "../ports/runStore";
import { allPhases } from "../engine/action";
import { HOOKS } from "./hooks";
import type { RollingAction } from "./rolling";
import type { JournalEntry } from "../engine/journal/journal";
import { isOver, journalPath, readRun, runIds } from "../engine/journal/runFolder";
import { type HostRecord, runState } from "../engine/journal/runState";

type Begin = Extract<JournalEntry, { kind: "run" }>;

/** A run that can be resumed. */
export interface OpenRun {
    readonly runId: string;
    readonly begin: Begin;
    readonly action: RollingAction;
}

/** This machine has no journal of a run that is left to finish. */
export class NoRunError extends ConfigError {
    constructor(message: string) {
        super("command line", [{ path: "--run", message }]);
    }
}

/**
 * Finds the named run, or else the newest. Older runs are not chosen implicitly, because their plans are stale.
 * @throws NoRunError if there is none, or it is finished
 * @throws ConfigError if only the version that started it can resume it
 */
export function findRun(runs: string, wanted: string | undefined, actions: readonly RollingAction[]): OpenRun {
    const resumable = runIds(runs).filter((id) => !isUpRun(id));
    for (const runId of resumable.filter((id) => id === (wanted ?? id))) {
        const entries = readRun(runs, runId);
        const begin = entries.find((entry) => entry.kind === "run");
        // Killed before its first entry, so it has changed nothing.
        if (entries.length === 0) continue;
        if (begin === undefined) {
            const message = `has no "run" entry with the plan; check the cluster with \`quorate status\`, then release the lock with \`quorate unlock --run ${runId}\``;
            throw new StoredFormatError(journalPath(runs, runId), "(whole)", message);
        }
        if (!isOver(entries)) return { runId, begin, action: actionOf(runId, begin, entries, actions) };
        const which = wanted === undefined ? `the newest run, ${runId},` : `run ${runId}`;
        throw new NoRunError(`${which} has ended and nothing of it is left to do; write --run ID for another one`);
    }
    throw new NoRunError(
        `there is no run${wanted === undefined ? "" : ` ${wanted}`} in ${runs}; a run can be resumed only on its machine and by its user; \`quorate abort\` rolls it back from anywhere`,
    );
}

/** The action of a journal. @throws ConfigError for a run of another version, unless this one knows all of its phases */
export function actionOf(
    runId: string,
    { action: name }: Begin,
    entries: readonly JournalEntry[],
    actions: readonly RollingAction[],
): RollingAction {
    const action = actions.find((one) => one.name === name);
    if (action === undefined) throw ofAnotherVersion(runId, `action ${name}`);
    const known = Object.values(action.sequences).flatMap((sequence) => allPhases(sequence).map((phase) => phase.name));
    const isUnderWay = ({ stage }: HostRecord) => stage === "away" || stage === "back";
    const begun = Object.values(runState(entries))
        .filter(isUnderWay)
        .flatMap((host) => host.begun);
    const unknown = begun.find((phase) => ![...known, ...HOOKS].includes(phase));
    if (unknown !== undefined) throw ofAnotherVersion(runId, `phase ${unknown}`);
    return action;
}

function ofAnotherVersion(runId: string, what: string): ConfigError {
    const message = `run ${runId} was started by another version of quorate, whose ${what} this one does not know; continue with that version`;
    return new ConfigError("command line", [{ path: "--run", message }]);
}
