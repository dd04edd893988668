import { join } from "node:path";
import { ConfigError } from "../../model/configError";
import { StoredFormatError } from "../../model/storedFormat";
import { loadActions } from "../actions/actions";
import type { Execution } from "../command/execution";
import { underLock } from "../command/execution";
import type { Io } from "../base/io";
import { withCluster, type MaintenanceCluster } from "../command/maintenanceCluster";
import { takeLock } from "../engine/lock/runLockOf";
import type { ContinueOptions } from "../command/runOptions";
import type { Action } from "../engine/action";
import { refuseMissingHook } from "../adapters/ownBalancer/refuseMissingHook";
import { HOOKS } from "../engine/hooks";
import { planSchema } from "../engine/plan";
import { allPhases } from "../engine/sequence";
import { readSettings } from "../engine/settings";
import { systemClock } from "../base/clock";
import { isUpRun } from "../cluster/upRun";
import type { JournalEntry } from "../engine/journal/journal";
import { openJournalFile } from "../engine/journal/journalFile";
import { isOver, readRun } from "../engine/journal/runEnded";
import { journalPath, runIds, runsFolder } from "../engine/journal/runFolder";
import { runState, type HostRecord } from "../engine/journal/runState";
import { StopRequest } from "../base/stopRequest";

type Work = (execution: Execution) => Promise<number>;

/** Opens a run that has not ended, under its lock, and works on it. @throws ConfigError, LockHeldError */
export function withOpenRun(options: ContinueOptions, io: Io, work: Work): Promise<number> {
    return withCluster(options, io, (cluster) => workOnRun(cluster, options, io, work));
}

/** The same on a cluster that is open. */
export async function workOnRun(
    cluster: MaintenanceCluster,
    options: ContinueOptions,
    io: Io,
    work: Work,
): Promise<number> {
    const runs = runsFolder(cluster.inventory.clusterName, io.environment);
    const { runId, begin, action } = findRun(runs, options.run);
    refuseMissingHook(`run ${runId}`, cluster.inventory);
    const plan = planSchema.parse(begin.plan);
    const settings = readSettings(begin.settings);
    const ports = cluster.ports(settings.route, (line) => io.stderr.write(`quorate: warning: ${line}\n`));
    const stop = new StopRequest();
    io.onInterrupt?.(() => stop.ask("a signal"));
    const lock = await takeLock(ports.lease, { runId, runs, isNew: false, stop }, io);
    return underLock(lock, () => {
        // Before this nobody knows whether the run is still alive and writes to it.
        const journal = openJournalFile(journalPath(runs, runId), systemClock);
        const folder = join(runs, runId);
        return work({ cluster, ports, options, io, runId, folder, journal, lock, stop, action, plan, settings });
    });
}

type Begin = Extract<JournalEntry, { kind: "run" }>;

/** A run that can go on. */
export interface OpenRun {
    readonly runId: string;
    readonly begin: Begin;
    readonly action: Action;
}

/**
 * The newest run, or the one that is named: an older one was left behind for a newer one, and its plan is no longer what
 * anybody expects.
 * @throws ConfigError when there is none, nothing of it is left to do, or another version has begun it and must go on
 */
export function findRun(runs: string, wanted: string | undefined): OpenRun {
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
        if (!isOver(entries)) return { runId, begin, action: actionOf(runId, begin, entries) };
        const which = wanted === undefined ? `the newest run, ${runId},` : `run ${runId}`;
        throw refused(`${which} has ended and nothing of it is left to do; write --run ID for another one`);
    }
    throw refused(
        `there is no run${wanted === undefined ? "" : ` ${wanted}`} in ${runs}; run this on the machine and as the user of the run, or take its lock with \`quorate unlock --run ID\``,
    );
}

/** What another version has begun, this one can only finish where it knows every phase of it. */
function actionOf(runId: string, { action: name }: Begin, entries: readonly JournalEntry[]): Action {
    const action = loadActions().find((one) => one.name === name);
    if (action === undefined) throw refused(ofAnotherVersion(runId, `action ${name}`));
    const known = Object.values(action.sequences).flatMap((sequence) => allPhases(sequence).map((phase) => phase.name));
    const isUnderWay = ({ stage }: HostRecord) => stage === "away" || stage === "back";
    const begun = Object.values(runState(entries))
        .filter(isUnderWay)
        .flatMap((host) => host.begun);
    const unknown = begun.find((phase) => ![...known, ...HOOKS].includes(phase));
    if (unknown !== undefined) throw refused(ofAnotherVersion(runId, `phase ${unknown}`));
    return action;
}

function ofAnotherVersion(runId: string, what: string): string {
    return `run ${runId} was begun by another version of quorate, whose ${what} this one does not know; go on with that version`;
}

function refused(message: string): ConfigError {
    return new ConfigError("command line", [{ path: "--run", message }]);
}
