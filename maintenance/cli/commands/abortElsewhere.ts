import { ROLLING_ACTIONS } from "../../actions/actions";
import { findLeftovers, LEFTOVER_SETTINGS, REMOVE_LEFTOVERS } from "../../actions/reboot/leftovers";
import { systemClock } from "../../base/clock";
import type { Io } from "../../base/io";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import type { DrainRecord } from "../../cluster/drains";
import { isPlanning, parseHolder } from "../../cluster/lockHolder";
import { stopsApi } from "../../cluster/outages";
import { isUpRun } from "../../cluster/upRun";
import type { Action } from "../../engine/action";
import { isInApiOutage, plannedOutages } from "../../engine/downtime";
import { rollBackRun } from "../../engine/execution";
import type { JournalEntry } from "../../engine/journal/journal";
import { unpackJournal } from "../../engine/journal/journalCopy";
import { memoryJournal } from "../../engine/journal/journalFile";
import { hostsInProgress, parseRunStatus } from "../../engine/journal/mirroredJournal";
import { hasEnded } from "../../engine/journal/runEnded";
import { makeRunFolder, makeRunsFolder, newRunId, runsFolder } from "../../engine/journal/runFolder";
import { ClusterLock, leaseRequest } from "../../engine/lock/clusterLock";
import { type Plan, plannedHosts, readPlan } from "../../engine/plan";
import type { MaintenanceCluster } from "../../engine/session";
import type { RunSettings } from "../../phases/runSettings";
import { withoutDrained } from "../../rolling/drained";
import { actionOf } from "../../rolling/findRun";
import { HOOKS } from "../../rolling/hooks";
import { openRolling } from "../../rolling/rolling";
import type { ContinueOptions } from "../options/runOptions";
import { probedSession, sessionOf } from "../session";

// `quorate abort` for a run whose journal is on another machine, or nowhere.

/** What is rolled back. */
interface Interrupted {
    readonly action: Action;
    readonly plan: Plan;
    readonly settings: RunSettings;
    readonly entries: readonly JournalEntry[];
    /** The drained hosts that the run itself drains or returns. */
    readonly drained?: readonly string[] | undefined;
}

/** An ID from the cluster becomes the name of a directory, on this machine and on hosts. */
const RUN_ID = /^\w[\w-]*$/;

/** The run that has the Lease and has changed something, else the one that has left its status; undefined if there is none. */
export async function unfinishedRun({ lease, mirror }: ClusterPorts): Promise<string | undefined> {
    const [record, status] = await Promise.all([lease.read(), mirror.read()]);
    const holders = [record?.lender ?? "", record?.holder ?? ""].filter((holder) => !isPlanning(holder));
    const runs = [...holders.map((holder) => parseHolder(holder)?.runId), parseRunStatus(status).runId];
    return runs.find((runId) => runId && RUN_ID.test(runId) && !isUpRun(runId));
}

/** Whether any run has left its lock, its status, or a mark on a node or a Deployment. */
export async function isAnythingLeft(ports: ClusterPorts): Promise<boolean> {
    const [record, status, drains] = await Promise.all([ports.lease.read(), ports.mirror.read(), ports.drains.read()]);
    if (record?.holder || status !== undefined) return true;
    return Object.values(await findLeftovers(ports, drains)).flat().length > 0;
}

/**
 * Takes the lock once its holder has stopped renewing it, and rolls the run back from the copy of its journal in the
 * cluster. Without a copy, it removes whatever runs have left. Returns the exit status.
 * @throws LockHeldError while a run is alive
 */
export async function abortElsewhere(
    cluster: MaintenanceCluster,
    unfinished: string | undefined,
    options: ContinueOptions,
    io: Io,
): Promise<number> {
    const { inventory } = cluster;
    const { clusterName } = inventory;
    const ports = cluster.ports(undefined, () => undefined);
    const runId = unfinished ?? newRunId(systemClock);
    const runs = runsFolder(clusterName, io.environment);
    makeRunsFolder(runs);
    const session = await probedSession(cluster, options, io);
    const holder = { clusterName, runId, isNew: unfinished === undefined };
    const lock = new ClusterLock(leaseRequest("lease", { inventory, ports }), holder, session);
    await lock.inspect();
    io.onInterrupt?.(() => session.stop.request("a signal"));
    return lock.hold(async () => {
        // Until the lock was taken, the run may still have been writing its status.
        const [status, drains] = await Promise.all([ports.mirror.read(), ports.drains.read()]);
        // A restore may have brought back the status of a run that has ended.
        const copied = hasEnded(runs, runId) ? undefined : copiedRun(runId, status, io);
        const run = copied ?? (await leftoverRun(cluster, ports, drains, status));
        const { action, plan } = run;
        const opened = openRolling(withoutDrained(cluster, drains, run.drained), `run ${runId}`, run.settings, io);
        const { context, lanes, nodeEvents } = opened;
        const [folder, journal] = [makeRunFolder(runs, runId), memoryJournal()];
        for (const entry of run.entries) await journal.append(entry);
        const planned = { ...context, action, plan };
        if (plannedOutages(planned).some(stopsApi))
            lock.expectOutage(folder, () => isInApiOutage(planned, journal.entries));
        const used = copied ? session : { ...sessionOf({ ...options, probe: false }, io), stop: session.stop };
        return rollBackRun({ ...planned, lanes, nodeEvents, session: used, runId, folder, journal, lock });
    });
}

function copiedRun(runId: string, status: string | undefined, { stderr }: Io): Interrupted | undefined {
    const { journal } = parseRunStatus(status);
    const entries = (journal && unpackJournal(journal)) || [];
    const [begin] = entries;
    if (begin?.kind !== "run" || begin.runId !== runId) return undefined;
    const action = actionOf(runId, begin, entries, ROLLING_ACTIONS);
    const plan = readPlan(begin.plan);
    if (entries.some((entry) => entry.kind === "phase" && HOOKS.some((hook) => hook === entry.phase)))
        stderr.write(`quorate: warning: the hooks of run ${runId} are known only to its machine, and are not run\n`);
    const drained = action.takesDrainedHosts && plannedHosts(plan);
    return { action, plan, settings: action.journal.read(begin.settings), entries, drained };
}

async function leftoverRun(
    { inventory }: MaintenanceCluster,
    ports: ClusterPorts,
    drains: DrainRecord,
    status: string | undefined,
): Promise<Interrupted> {
    const { runId, hosts: inProgress } = hostsInProgress(status);
    const names = [...(isUpRun(runId) ? [] : inProgress), ...(await findLeftovers(ports, drains)).cordoned];
    const hosts = inventory.hosts.filter(({ name }) => names.includes(name) && !Object.hasOwn(drains, name));
    return {
        action: REMOVE_LEFTOVERS,
        plan: { steps: hosts.map(({ name, role }) => ({ role, hosts: [name], mode: "undo" })) },
        settings: LEFTOVER_SETTINGS,
        entries: hosts.map(({ name }) => ({ kind: "host", time: "", host: name, state: "away" })),
    };
}
