import type { ClusterPorts } from "../cluster/clusterPorts";
import { Duration } from "../../model/duration";
import { dataText } from "../report/dataText";
import { refuseMissingHook } from "../adapters/ownBalancer/refuseMissingHook";
import type { Action } from "../engine/action";
import { refuseBesideUp } from "../engine/lock/besideUp";
import type { RunPlan } from "../engine/plan";
import { planText } from "../engine/planText";
import { writeSettings, type RunSettings } from "../engine/settings";
import { systemClock } from "../base/clock";
import { InterruptedError } from "../base/interruptedError";
import { openJournalFile } from "../engine/journal/journalFile";
import { journalPath, makeRunFolder, makeRunsFolder, newRunId, runsFolder } from "../engine/journal/runFolder";
import type { RunLock } from "../engine/lock/runLock";
import { StopRequest } from "../base/stopRequest";
import { agree, isAgreed, mustAsk, renewed } from "./agreement";
import { carryOut } from "./carryOut";
import { dataFormat } from "./commonOptions";
import { underLock } from "./execution";
import { EXIT } from "../base/exitCodes";
import type { Io } from "../base/io";
import type { MaintenanceCluster } from "./maintenanceCluster";
import type { NewRunOptions } from "./runOptions";
import { takeLock } from "../engine/lock/runLockOf";

/** A run that is about to begin. */
export interface NewRun {
    readonly action: Action;
    readonly settings: RunSettings;
    /** Changes nothing. @throws RefusedError with every reason against it */
    makePlan(ports: ClusterPorts, runId: string): Promise<RunPlan>;
}

/** The patience of a release that need not succeed. */
const ONE_REQUEST = Duration.seconds(0);

/**
 * Makes a plan, asks where there is somebody to ask, and carries it out under the cluster's lock; returns the exit status.
 * @throws RefusedError, LockHeldError
 * @throws InterruptedError for a signal before anything was changed
 */
export async function beginRun(
    cluster: MaintenanceCluster,
    run: NewRun,
    options: NewRunOptions,
    io: Io,
): Promise<number> {
    const { action, settings } = run;
    refuseMissingHook(action.command, cluster.inventory);
    const ports = cluster.ports(settings.route, (line) => io.stderr.write(`quorate: warning: ${line}\n`));
    const runId = newRunId(systemClock);
    const make = () => run.makePlan(ports, runId);
    if (options.dryRun) return printPlan(await make(), action, options, io);
    const { clusterName } = cluster.inventory;
    const runs = runsFolder(clusterName, io.environment);
    makeRunsFolder(runs);
    const { clock } = ports;
    const stop = new StopRequest();
    const { ask } = io;
    const agreed =
        mustAsk(options) && ask && (await unlessStopped(() => agree({ make, action, ask, clock }), stop, io));
    io.onInterrupt?.(() => stop.ask("a signal"));
    const lock = await takeLock(ports.lease, { runId, runs, isNew: true, stop }, io);
    const code = await underLock(lock, async () => {
        const planAlone = async () => {
            await refuseBesideUp(cluster.inventory, ports);
            return agreed ? renewed(agreed, make, clock) : make();
        };
        const plan = await orRelease(lock, () => unlessStopped(planAlone, stop, io));
        const isAnother = agreed && !isAgreed(agreed, plan);
        if (isAnother || plan.steps.length === 0) {
            await lock.release();
            return isAnother ? undefined : printPlan(plan, action, options, io);
        }
        const folder = makeRunFolder(runs, runId);
        const journal = openJournalFile(journalPath(runs, runId), systemClock);
        const begin = { kind: "run", runId, action: action.name, cluster: clusterName, plan } as const;
        await journal.append({ ...begin, settings: writeSettings(settings) });
        return carryOut({ cluster, ports, options, io, runId, folder, journal, lock, stop, action, plan, settings });
    });
    if (code !== undefined) return code;
    io.stderr.write("quorate: the cluster has changed since the plan was made; this is the new one\n");
    return beginRun(cluster, run, options, io);
}

/** A plan that fails gives the lock up; where that fails, too, the lock says that its run has changed nothing. */
async function orRelease<T>(lock: RunLock, work: () => Promise<T>): Promise<T> {
    try {
        return await work();
    } catch (error) {
        await lock.release(ONE_REQUEST).catch(() => undefined);
        throw error;
    }
}

/** A plan changes nothing, so nobody has to wait for it. @throws InterruptedError at the first signal */
function unlessStopped<T>(work: () => Promise<T>, stop: StopRequest, io: Io): Promise<T> {
    return new Promise((resolve, reject) => {
        const interrupt = () => {
            stop.ask("a signal");
            reject(new InterruptedError("a signal came before anything was changed"));
        };
        if (stop.reason !== undefined) return interrupt();
        io.onInterrupt?.(interrupt);
        work().then(resolve, reject);
    });
}

function printPlan(plan: RunPlan, action: Action, options: NewRunOptions, io: Io): number {
    const format = dataFormat(options);
    io.stdout.write(format === undefined ? `${planText(plan, action)}\n` : dataText(plan, format));
    return EXIT.ok;
}
