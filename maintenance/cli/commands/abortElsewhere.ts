import { ROLLING_ACTIONS } from "../../actions/actions";
import { findLeftovers, LEFTOVER_SETTINGS, REMOVE_LEFTOVERS } from "../../actions/reboot/leftovers";
import { systemClock } from "../../base/clock";
import type { Io } from "../../base/io";
import { RefusedError } from "../../base/errors";
import { verbatim } from "../../base/verbatim";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { DrainRecord } from "../../ports/drains";
import { isPlanning, isUpRun, parseHolder } from "../../ports/runStore";
import { stopsApi } from "../../ports/outages";
import type { Action } from "../../engine/action";
import { type Plan, plannedHosts, readPlan, subjectOf } from "../../engine/plan";
import { isInApiOutage, plannedOutages } from "../../engine/plannedOutages";
import { type Execution, rollBackRun } from "../../engine/execution";
import type { JournalEntry } from "../../engine/journal/journal";
import { unpackJournal } from "../../engine/journal/journalCopy";
import { memoryJournal } from "../../engine/journal/journalFile";
import { hostsInProgress, parseRunStatus } from "../../engine/journal/mirroredJournal";
import { hasEnded, makeRunFolder, makeRunsFolder, newRunId, runsFolder } from "../../engine/journal/runFolder";
import { type HostStage, hostsIn } from "../../engine/journal/runState";
import { ClusterLock, leaseRequest } from "../../engine/lock/clusterLock";
import { ownHolder } from "../../engine/lock/lease";
import { confirm } from "../../engine/run";
import type { MaintenanceCluster, Session } from "../../engine/session";
import type { RunSettings } from "../../phases/runSettings";
import { withoutDrained } from "../../rolling/drained";
import { actionOf, NoRunError } from "../../rolling/findRun";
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
    readonly warning?: string | undefined;
}

/** For the machines that have their journals, and may return at any time. */
const REMEMBERED_ABORTS = 100;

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
 * Takes the lock once its holder has stopped renewing it, and rolls the run back from the signed copy of its journal
 * in the cluster. Without one, it removes whatever runs have left. Returns the exit status.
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
    const read = async (): Promise<Interrupted> => {
        const [status, drains] = await Promise.all([ports.mirror.read(), ports.drains.read()]);
        // A restore may have brought back the status of a run that has ended.
        const copied = hasEnded(runs, runId) ? undefined : await copiedRun(runId, status, ports);
        return typeof copied === "object"
            ? copied
            : { ...(await leftoverRun(cluster, ports, drains, status)), warning: copied };
    };
    const first = await lock.planUnlocked(read);
    await review(first, unfinished, session);
    io.onInterrupt?.(() => session.stop.request("a signal"));
    return lock.hold(async () => {
        // Until the lock was taken, the run may still have been writing its status.
        const [run, drains] = await Promise.all([read(), ports.drains.read()]);
        if (planText(run, unfinished) !== planText(first, unfinished)) await review(run, unfinished, session);
        if (unfinished !== undefined) await lock.guard(() => recordAbort(ports, runId));
        const { action, plan } = run;
        const opened = openRolling(withoutDrained(cluster, drains, run.drained), `run ${runId}`, run.settings, io);
        const { context, lanes, nodeEvents } = opened;
        const [folder, journal] = [makeRunFolder(runs, runId), memoryJournal()];
        for (const entry of run.entries) await journal.append(entry);
        const planned = { ...context, action, plan };
        if (plannedOutages(planned).some(stopsApi))
            lock.expectOutage(folder, () => isInApiOutage(planned, journal.entries));
        const used =
            action !== REMOVE_LEFTOVERS
                ? session
                : { ...sessionOf({ ...options, probe: false }, io), stop: session.stop };
        return rollBackRun({ ...planned, lanes, nodeEvents, session: used, runId, folder, journal, lock });
    });
}

/** Shows the plan, and has it confirmed as for a new run. Finishing a host cannot be undone. */
async function review(run: Interrupted, runId: string | undefined, { io, yes }: Session): Promise<void> {
    const text = planText(run, runId);
    if (!yes && (io.ask !== undefined || hostsIn(run.entries, ["back"]).length > 0)) await confirm("abort", text, io);
    else io.stderr.write(`quorate: starting this plan\n${text}\n`);
}

function planText({ action, entries, warning }: Interrupted, runId: string | undefined): string {
    const named = (stage: HostStage) => hostsIn(entries, [stage]).map(subjectOf);
    return [
        runId === undefined ? "Would clean up after earlier runs:" : `Would abort run ${runId} (${action.noun}):`,
        ...named("away").map((host) => `  ${host}: roll back, and return it to service`),
        ...named("back").map((host) => `  ${host}: finish its ${action.noun}, which is past the point of no return`),
        "  remove what is left on nodes and Deployments, and release the lock",
        ...(warning ? [`Warning: ${warning}`] : []),
    ].join("\n");
}

async function recordAbort({ mirror }: ClusterPorts, runId: string): Promise<void> {
    const latest = Object.entries(await mirror.readAborted()).slice(-REMEMBERED_ABORTS);
    const { user, machine } = ownHolder(runId);
    await mirror.writeAborted({ ...Object.fromEntries(latest), [runId]: `${user}@${machine}` });
}

/**
 * Stops work on a journal of this machine whose run another machine has aborted. If that abort was interrupted, it may
 * be finished here. The caller holds the lock.
 * @throws NoRunError, RefusedError
 */
export async function refuseIfAborted(execution: Execution, isAborting: boolean): Promise<void> {
    const { ports, runId, journal, lock } = execution;
    if (await isInApiOutage(execution, journal.entries)) return;
    const by = (await ports.mirror.readAborted())[runId];
    if (by === undefined) return;
    if (parseRunStatus(await ports.mirror.read()).runId === runId) {
        if (isAborting) return;
        throw new RefusedError(`run ${runId}`, [`${verbatim(by)} has started to abort it`], "run `quorate abort`");
    }
    await journal.append({ kind: "end", outcome: "aborted" });
    await lock.release();
    throw new NoRunError(`run ${runId} was aborted by ${verbatim(by)}, and nothing of it is left to do`);
}

/** @returns a warning instead, if the copy cannot be trusted */
async function copiedRun(
    runId: string,
    status: string | undefined,
    { mirror }: ClusterPorts,
): Promise<Interrupted | string | undefined> {
    const { journal, signature } = parseRunStatus(status);
    if (!journal) return undefined;
    if (signature !== (await mirror.sign(journal)))
        return "the journal in ConfigMap kube-system/quorate-run has no valid signature, and is ignored";
    const entries = unpackJournal(journal) ?? [];
    const [begin] = entries;
    if (begin?.kind !== "run" || begin.runId !== runId) return undefined;
    const action = actionOf(runId, begin, entries, ROLLING_ACTIONS);
    const plan = readPlan(begin.plan);
    const hasHooks = entries.some((entry) => entry.kind === "phase" && HOOKS.some((hook) => hook === entry.phase));
    const warning = hasHooks ? `the hooks of run ${runId} are known only to its machine, and are not run` : undefined;
    const drained = action.takesDrainedHosts && plannedHosts(plan);
    return { action, plan, settings: action.journal.read(begin.settings), entries, drained, warning };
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
