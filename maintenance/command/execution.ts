import { fencedPorts } from "../engine/fencedPorts";
import type { Action } from "../engine/action";
import { withHooks } from "../engine/hooks";
import type { Sequences } from "../engine/sequence";
import type { RunPlan } from "../engine/plan";
import type { ClusterPorts } from "../cluster/clusterPorts";
import { leaveNothing, type PlanRun } from "../engine/runPlan";
import type { RunSettings } from "../engine/settings";
import { laneQuestions } from "../probe/observe/laneQuestions";
import { observeLanes } from "../probe/observe/observer";
import { systemClock } from "../base/clock";
import type { JournalFile } from "../engine/journal/journalFile";
import { runLocally } from "../base/localCommand";
import { LockLostError } from "../base/lockErrors";
import { mirroredJournal } from "../engine/journal/mirroredJournal";
import { notify, type Notice } from "../engine/notify";
import { keepRenewing } from "../engine/lock/renewing";
import type { RunLock } from "../engine/lock/runLock";
import type { RunReporter } from "../base/runReporter";
import { hostsIn } from "../engine/journal/runState";
import type { StopRequest } from "../base/stopRequest";
import { errorLine } from "../base/errorLine";
import { windowOfRun } from "../base/window";
import { dataFormat } from "./commonOptions";
import type { Io } from "../base/io";
import type { MaintenanceCluster } from "./maintenanceCluster";
import { startProber, type Measured, type Prober } from "./proberProcess";
import type { RunOptions } from "./runOptions";
import { leftBehind } from "./leftBehind";
import { openDisplay } from "./runDisplay";

/** A run with everything around it. */
export interface Execution {
    readonly cluster: MaintenanceCluster;
    readonly ports: ClusterPorts;
    readonly options: RunOptions;
    readonly io: Io;
    readonly runId: string;
    readonly folder: string;
    readonly journal: JournalFile;
    readonly lock: RunLock;
    /** Asked for by a signal, from before the lock was taken. */
    readonly stop: StopRequest;
    readonly action: Action;
    readonly plan: RunPlan;
    readonly settings: RunSettings;
}

/** How the work of a run ended, when nothing of it is left on any host. */
export interface Ended {
    readonly state: Exclude<Notice["state"], "started">;
    readonly text: string;
    readonly exitCode: number;
}

export interface Executed extends Ended {
    /** Undefined without a prober. */
    readonly measured: Measured | undefined;
}

/**
 * Shows, observes, measures and notifies while the work goes on. The lock is given up when nothing is left behind; otherwise it is
 * kept, so that nobody else begins before the run was resumed or aborted.
 */
export async function execute(execution: Execution, work: (run: PlanRun) => Promise<Ended>): Promise<Executed> {
    const { cluster, options, io, runId, folder, journal, lock } = execution;
    const { inventory } = cluster;
    const sequences = sequencesOf(execution, (line) => reporter.line(line));
    const display = openDisplay({ folder, format: dataFormat(options), plan: execution.plan, sequences }, io);
    const { reporter } = display;
    const tell = async (state: Notice["state"], text: string) => {
        reporter.line(text);
        if (options.notify === undefined) return;
        await notify(options.notify, { cluster: inventory.clusterName, runId, state, text }, reporter.warn);
    };
    io.onInterrupt?.(
        () => {
            reporter.line(
                "stopping: a host that can still be put back is put back, one past the point of return is finished",
            );
            execution.stop.ask("a signal");
        },
        () => reporter.warn(leftBehind(runId, journal.entries)),
    );
    const endObserving = observeLanes(laneQuestions(inventory, cluster.laneSources()), systemClock, display.lane);
    const run = runOf(execution, sequences, reporter);
    let prober: Prober | undefined;
    try {
        prober = await proberOf(execution, run, (text) => reporter.line(text.trim()));
        await tell("started", `run ${runId} on ${inventory.clusterName}, in ${folder}`);
        const ended = await work(run);
        await lock.release();
        const measured = await prober?.stop();
        await tell(ended.state, ended.text);
        return { ...ended, measured };
    } catch (error) {
        await prober?.stop();
        if (!(error instanceof LockLostError)) await tell("stopped", errorLine(error));
        throw error;
    } finally {
        endObserving();
        display.close();
        journal.close();
    }
}

/** What a hook does is a change, too. */
function sequencesOf({ action, settings, lock }: Execution, say: (line: string) => void): Sequences {
    const run = runLocally(say);
    return withHooks(action.sequences, { before: settings.hookBefore, after: settings.hookAfter }, (...hook) =>
        lock.guard(() => run(...hook)),
    );
}

/** The run itself, which changes nothing without its lock. */
function runOf(execution: Execution, sequences: Sequences, reporter: RunReporter): PlanRun {
    const { cluster, runId, action, journal, lock, stop, plan, settings } = execution;
    const ports = fencedPorts(execution.ports, (change) => lock.guard(change));
    return {
        runId,
        action,
        inventory: cluster.inventory,
        settings,
        ports,
        journal: mirroredJournal(journal, ports.mirror, { runId, startedAt: new Date().toISOString() }),
        reporter,
        stop,
        sequences,
        plan,
        window: settings.window === undefined ? undefined : windowOfRun(settings.window, (line) => reporter.warn(line)),
    };
}

/** Without its prober a run does not go on; where no host is under way, it leaves nothing behind and the lock to others. */
async function proberOf(
    { folder, options, journal, lock }: Execution,
    run: PlanRun,
    write: (text: string) => unknown,
): Promise<Prober | undefined> {
    if (!options.probe) return undefined;
    try {
        return await startProber(folder, options, write);
    } catch (error) {
        if (hostsIn(journal.entries, ["away", "back"]).length === 0) {
            await leaveNothing(run, "stopped", errorLine(error));
            await lock.release();
        }
        throw error;
    }
}

/** Renews the lock while something is done under it. */
export async function underLock<T>(lock: RunLock, work: () => Promise<T>): Promise<T> {
    const end = keepRenewing(lock);
    try {
        return await work();
    } finally {
        end();
    }
}
