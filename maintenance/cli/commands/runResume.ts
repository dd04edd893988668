import { join } from "node:path";
import { interruptedJob, ROLLING_ACTIONS } from "../../actions/actions";
import { systemClock } from "../../base/clock";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { RefusedError } from "../../base/errors";
import { parseHolder } from "../../ports/runStore";
import { stopsApi } from "../../ports/outages";
import type { Survey } from "../../ports/recoveryPorts";
import { lockedCommand, type RestoreLock } from "../../ports/restore";
import { plannedHosts, readPlan } from "../../engine/plan";
import { isInApiOutage, plannedOutages } from "../../engine/plannedOutages";
import { knownDrains, withoutDrained } from "../../rolling/drained";
import { readAgeKeyFile } from "../ageKeyFile";
import { REFUSES } from "../matchClusterFile";
import type { ClusterOptions } from "../options/commonOptions";
import type { ContinueOptions } from "../options/runOptions";
import { hasMeasuredApplication } from "../proberProcess";
import { hasStoppedForBudget } from "../../engine/errorBudget";
import { executePlan, type Execution, rollBackRun } from "../../engine/execution";
import { findRun, NoRunError } from "../../rolling/findRun";
import { openJournalFile } from "../../engine/journal/journalFile";
import { parseRunStatus } from "../../engine/journal/mirroredJournal";
import { journalPath, readRun, runsFolder } from "../../engine/journal/runFolder";
import { ClusterLock } from "../../engine/lock/clusterLock";
import { firstLock } from "../../engine/lock/hostLock";
import { isAliveHere, isDeadHere } from "../../engine/lock/lease";
import { unlock } from "../../engine/lock/unlock";
import { type Tolerance, withoutDeclared } from "../../rolling/outOfService";
import { openRolling } from "../../rolling/rolling";
import { run } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { sessionOf, withCluster, probedSession } from "../session";
import { storedIdentities } from "../snapshotKeys";
import { abortElsewhere, isAnythingLeft, refuseIfAborted, unfinishedRun } from "./abortElsewhere";

// `quorate resume`, `quorate abort` and `quorate unlock`. An interrupted run is found by its host lock, a file on the
// control planes and etcd hosts, by its journal on this machine, or by what it has left in the cluster.

/** Finishes or rolls back a run, and returns the exit status. @throws ConfigError, LockHeldError, LockLostError */
export function runResume(verb: "resume" | "abort", options: ContinueOptions, io: Io): Promise<number> {
    return withCluster(options, io, (cluster) => continueRun(cluster, verb, options, io), REFUSES.none);
}

/**
 * {@link runResume} on an open cluster. A host lock is handled before any journal, because its operation may have
 * stopped the API that a rolling run needs.
 */
export async function continueRun(
    fullCluster: MaintenanceCluster,
    verb: "resume" | "abort",
    options: ContinueOptions & Tolerance,
    io: Io,
): Promise<number> {
    const cluster = withoutDeclared(fullCluster, options);
    const identities = options.key === undefined ? undefined : readAgeKeyFile(options.key);
    const survey = await cluster.recovery.survey();
    const lock = options.run === undefined ? firstLock(survey) : hostsLockedBy(survey, options.run)[0]?.[1];
    if (lock === undefined && verb === "resume") warnIfUnmeasured(cluster, options, io);
    if (lock === undefined)
        return verb === "abort" ? abortRollingRun(cluster, options, io) : workOnRun(cluster, options, io, executePlan);
    const job = interruptedJob(fullCluster, lock, {
        abort: verb === "abort",
        identities,
        defaultIdentities: () => storedIdentities(io),
    });
    return run(job, sessionOf({ ...options, probe: false }, io));
}

/**
 * A run of this machine that did not end comes first, because it may have stopped the API. One that has stopped with
 * nothing half done comes after the run that the cluster names.
 */
async function abortRollingRun(cluster: MaintenanceCluster, options: ContinueOptions, io: Io): Promise<number> {
    const runs = runsFolder(cluster.inventory.clusterName, io.environment);
    const abortHere = (run = options.run) => workOnRun(cluster, { ...options, ...(run && { run }) }, io, rollBackRun);
    const openHere = (wanted: string | undefined): string | undefined => {
        try {
            return findRun(runs, wanted, ROLLING_ACTIONS).runId;
        } catch (error) {
            if (error instanceof NoRunError) return undefined;
            throw error;
        }
    };
    const own = openHere(options.run);
    if (own && (options.run !== undefined || readRun(runs, own).at(-1)?.kind !== "end")) return abortHere();
    const ports = cluster.ports(undefined, () => undefined);
    const unfinished = await unfinishedRun(ports);
    if (unfinished !== undefined && unfinished === (options.run ?? unfinished))
        return openHere(unfinished) ? abortHere(unfinished) : abortElsewhere(cluster, unfinished, options, io);
    const isLeft = unfinished === undefined && (await isAnythingLeft(ports));
    // Without leftovers, this says that there is no such run.
    return isLeft ? abortElsewhere(cluster, undefined, options, io) : abortHere();
}

/** Warns if a run that stopped for its error budget is resumed without measuring its application. */
function warnIfUnmeasured({ inventory }: MaintenanceCluster, options: ContinueOptions, io: Io): void {
    if (!options.probe || options.probeIngress !== undefined) return;
    const runs = runsFolder(inventory.clusterName, io.environment);
    const { runId } = findRun(runs, options.run, ROLLING_ACTIONS);
    if (!hasStoppedForBudget(readRun(runs, runId)) || !hasMeasuredApplication(join(runs, runId))) return;
    io.stderr.write(
        `quorate: warning: run ${runId} stopped for its error budget, and its application is no longer measured; pass its --probe-* options again\n`,
    );
}

/**
 * Takes the lock of a run that was started on this machine, and calls `work` with it. @throws ConfigError,
 * LockHeldError
 */
export async function workOnRun(
    cluster: MaintenanceCluster,
    options: ContinueOptions,
    io: Io,
    work: (execution: Execution) => Promise<number>,
): Promise<number> {
    const { clusterName } = cluster.inventory;
    const runs = runsFolder(clusterName, io.environment);
    const { runId, begin, action } = findRun(runs, options.run, ROLLING_ACTIONS);
    const folder = join(runs, runId);
    const plan = readPlan(begin.plan);
    const serving = withoutDrained(cluster, await knownDrains(cluster), action.takesDrainedHosts && plannedHosts(plan));
    const opened = openRolling(serving, `run ${runId}`, action.journal.read(begin.settings), io);
    const session = await probedSession(cluster, options, io);
    const lock = new ClusterLock(opened.lock, { clusterName, runId, isNew: false }, session);
    await lock.inspect();
    const planned = { ...opened.context, action, plan };
    if (plannedOutages(planned).some(stopsApi))
        lock.expectOutage(folder, () => isInApiOutage(planned, readRun(runs, runId)));
    io.onInterrupt?.(() => session.stop.request("a signal"));
    return lock.hold(async () => {
        // Reopen the journal: until the lock was taken, the run may still have been writing to it.
        const journal = openJournalFile(journalPath(runs, runId), systemClock);
        const { window, lanes, nodeEvents } = opened;
        const execution = { ...planned, window, lanes, nodeEvents, session, runId, folder, journal, lock };
        await refuseIfAborted(execution, work !== executePlan).catch((error: unknown) => {
            journal.close();
            throw error;
        });
        return work(execution);
    });
}

/** Releases the lock of a run, and reports what that run may have left. @throws ConfigError, RefusedError */
export function runUnlock(options: ClusterOptions & { readonly run: string }, io: Io): Promise<number> {
    return withCluster(options, io, (cluster) => unlockRun(cluster, options.run, io), REFUSES.none);
}

/** {@link runUnlock} on an open cluster. */
export async function unlockRun(cluster: MaintenanceCluster, runId: string, io: Io): Promise<number> {
    const report = (line: string) => void io.stderr.write(`quorate: ${line}\n`);
    const survey = await cluster.recovery.survey();
    const locked = hostsLockedBy(survey, runId);
    const [[, lock] = []] = locked;
    if (lock !== undefined) {
        // Only the host locks need releasing. The Lease is marked as needing no resume, so the next run takes it over
        // automatically.
        if (isAliveHere(lock.holder))
            throw new RefusedError("unlock", [`${lock.holder} is still running`], "interrupt it first");
        for (const [host, claim] of locked) await cluster.recovery.restore.release(host, claim);
        io.stdout.write(`the lock was taken from ${lock.holder}\n`);
        report(
            `\`${lockedCommand(lock)}\` was not finished, and may have left servers stopped or members with different data: see \`quorate status\``,
        );
        for (const host of survey.failures.keys()) report(`${host} is unreachable, and may still have the lock`);
        return EXIT.ok;
    }
    const ports = cluster.ports(undefined, () => undefined);
    const left = await ports.mirror.read();
    const holder = await unlock({ store: ports.lease, clock: systemClock, runId, isDead: isDeadHere, report });
    io.stdout.write(holder === undefined ? "nobody has the lock\n" : `the lock was taken from ${holder}\n`);
    if (left !== undefined) {
        report(`the run's last state: ${JSON.stringify({ ...parseRunStatus(left), journal: undefined })}`);
        report("its hosts may be cordoned, tainted or out of rotation; `quorate abort` rolls that back");
    }
    const other = firstLock(survey);
    if (other !== undefined) report(`the host lock of ${other.holder} remains`);
    return EXIT.ok;
}

function hostsLockedBy({ storedState }: Survey, runId: string): (readonly [string, RestoreLock])[] {
    return [...storedState].flatMap(([host, { claim }]) =>
        claim && parseHolder(claim.holder)?.runId === runId ? [[host, claim] as const] : [],
    );
}
