import { errorLine, LockLostError, RefusedError } from "../base/errors";
import { EXIT } from "../base/exitCodes";
import { type RunReporter, combineReporters } from "../base/runReporter";
import { shortList } from "../base/shortList";
import type { Window } from "../base/window";
import type { NodeEvents } from "../ports/nodes";
import { remediesFor } from "../ports/distributions/distribution";
import type { Context, RollingContext } from "../phases/hostScope";
import { lostIn } from "../phases/pods/losses";
import type { RequestCounts } from "../probe/requestCounts";
import { type Action, type Guard, type PlanRun, RESUME, type RunOutcome } from "./action";
import { type Plan, plannedHosts, subjectOf } from "./plan";
import { currentOutages } from "./plannedOutages";
import { budgetAdvice, stopForBudget, whyOverBudget } from "./errorBudget";
import { HostRunFailed } from "./hostRun";
import type { JournalFile } from "./journal/journalFile";
import { hostsIn, runState } from "./journal/runState";
import { nodeEventReporter } from "./nodeEvents";
import type { Notice } from "./notify";
import { type Display, openDisplay } from "./runDisplay";
import { abortRun, hostsLeft, cleanUpRun, runPlan } from "./runPlan";
import type { Prober, ProberResult, Session } from "./session";
import { failedChange } from "./unattended/failedChange";

// Executes a run that holds the cluster lock: sets up its display, prober and notifications, and decides at the end
// whether the lock is released.

/** A run that holds the cluster lock. */
export type Execution<C extends Context = RollingContext> = C & {
    readonly action: Action<C>;
    readonly plan: Plan;
    readonly session: Session;
    readonly runId: string;
    /** The run's directory, for its log, events and report. */
    readonly folder: string | undefined;
    readonly journal: JournalFile;
    readonly lock: { readonly guard: Guard; release(): Promise<void> };
    readonly window?: Window | undefined;
    /** Starts observing the cluster, and returns a function that stops it. */
    readonly lanes?: ((write: Display["lane"]) => () => void) | undefined;
    readonly nodeEvents?: NodeEvents | undefined;
    readonly isAborting?: true;
};

/** The end of a run that has left nothing half done. */
interface RunEnding {
    readonly state: Exclude<Notice["state"], "started">;
    readonly text: string;
    readonly exitCode: number;
    /** Thrown once the lock is released. */
    readonly error?: Error | undefined;
    readonly isForBudget?: boolean | undefined;
}

const EXIT_OF: Readonly<Record<RunOutcome["kind"], number>> = {
    finished: EXIT.ok,
    failed: EXIT.failed,
    refused: EXIT.unhealthy,
    "window-closed": EXIT.outsideWindow,
    interrupted: EXIT.interrupted,
};

/** By the prober's exit status. */
const VERDICTS = ["within budget", "over budget"] as const;

/** Runs what is left of a plan and returns the exit status. @throws Error that says what to do when a host is stuck */
export function executePlan<C extends Context>(execution: Execution<C>): Promise<number> {
    const { supervisor } = execution.session;
    supervisor?.start(execution);
    return execute(execution, "`quorate resume`, or `quorate abort` to roll back", async (run) => {
        const outcome = await runPlan(run);
        if (outcome.kind === "failed") supervisor?.fail(run.runId, outcome.why);
        const summary = run.action.summary?.(outcome);
        if (outcome.kind === "finished")
            return { state: "finished", text: summary ?? "", exitCode: outcome.unhealthy ? EXIT.unhealthy : EXIT.ok };
        const state = outcome.kind === "refused" ? "refused" : "stopped";
        const error = summary === undefined ? outcome.cause : undefined;
        const text = error ? "" : (summary ?? outcome.why);
        return { state, text, exitCode: EXIT_OF[outcome.kind], error, isForBudget: outcome.isForBudget };
    });
}

/** Rolls back what a journal records and returns the exit status. @throws Error that says what to do when a host is stuck */
export function rollBackRun(execution: Execution): Promise<number> {
    // An unattended run never abandons a stuck host. Only an operator may decide to leave it out of service.
    const mayAbandon = execution.session.supervisor === undefined;
    const next = `\`quorate abort\` again${mayAbandon ? ", which releases the lock even if the same phase still fails" : ""}`;
    return execute({ ...execution, isAborting: true }, next, async (run) => {
        const { finished, putBack, abandoned = [] } = await abortRun(run, mayAbandon);
        const done = [
            ...putBack.map((host) => `${subjectOf(host)} was rolled back`),
            ...finished.map((host) => `the ${run.action.noun} of ${subjectOf(host)} had to be finished`),
            ...abandoned,
        ];
        const text = `run ${run.runId} is aborted${abandoned.length > 0 ? ", and its lock is released" : ""}; ${done.join("; ") || "nothing had to be rolled back"}`;
        return { state: "stopped", text, exitCode: abandoned.length > 0 ? EXIT.failed : EXIT.ok };
    });
}

/**
 * Displays, logs, observes, probes and notifies while the work runs. Releases the lock if nothing is left half done, and otherwise keeps it
 * until the run is resumed or aborted.
 * @param next what to run after a failure
 */
async function execute<C extends Context>(
    execution: Execution<C>,
    next: string,
    work: (run: PlanRun<C>) => Promise<RunEnding>,
): Promise<number> {
    const { action, inventory, session, runId, folder, journal, lock, plan } = execution;
    const { io, stop, notifier, supervisor, format, verbose } = session;
    const reporters: RunReporter[] = [];
    const reporter = combineReporters(reporters);
    const guard: Guard = (change) => lock.guard(change);
    const plain: PlanRun<C> = { ...execution, reporter, stop, sequences: action.sequences };
    const run = action.equip?.(plain, guard) ?? { ...plain, guard };
    const isRolling = action.journal !== undefined;
    const display = openDisplay({ folder, format, verbose, plan, sequences: run.sequences, isRolling }, io);
    const events = execution.nodeEvents && nodeEventReporter(execution.nodeEvents, execution);
    reporters.push(display.reporter, ...(events ? [events] : []));
    io.onInterrupt?.(
        () => {
            reporter.line("stopping: what can still be rolled back is rolled back, and the rest is finished");
            stop.request("a signal");
        },
        () => reporter.warn(leftBehind(run)),
    );
    const stopObserving = execution.lanes?.(display.lane);
    let prober: Prober | undefined;
    let ended: RunEnding;
    let measured: ProberResult | undefined;
    let counts: RequestCounts | undefined;
    const leftAtStart = hostsLeft(run).length;
    const measure = async () => {
        if (prober !== undefined) return;
        prober = await startProber(execution, run);
        prober?.onCounts?.((latest) => display.counts((counts = latest)));
    };
    const beforeHosts = async () => {
        await measure();
        await awaitServices(run, prober);
    };
    const stopReason = async () => (await stopForBudget(run, prober, session)) ?? supervisor?.stopReason();
    const overBudget = () => whyOverBudget(runId, prober, session);
    let unmeasured: string | undefined;
    try {
        await measure();
        const started = `run ${runId} on ${inventory.clusterName}${folder ? `, in ${folder}` : ""}`;
        reporter.line(started);
        await notifier?.started(runId, started, reporter.warn);
        ended = await work({ ...run, beforeHosts, stopReason, overBudget });
        await awaitServices(run, prober);
        const failure = supervisor && failedChange(run);
        if (failure) supervisor.fail(runId, failure);
        await lock.release();
        measured = await prober?.stop({ id: runId, command: action.command });
        if (ended.text !== "") reporter.line(ended.text);
        recordEnd(execution, ended.state, ended.error ? "" : ended.text || `the ${action.noun} has finished`, measured);
        if (isRolling && measured === undefined) {
            unmeasured = unmeasuredText(execution);
            notifier?.add(unmeasured);
        }
    } catch (error) {
        if (error instanceof HostRunFailed) supervisor?.fail(runId, errorLine(error));
        measured = await prober?.stop({ id: runId, command: action.command });
        recordEnd(execution, "stopped", "", measured);
        if (isRolling && !(error instanceof LockLostError)) reporter.line(errorLine(error));
        throw withAdvice(error, run, next);
    } finally {
        for (const { host, lines } of lostIn(journal.entries))
            for (const line of lines) {
                reporter.warn(line);
                notifier?.add(line);
                events?.lost(host, line);
            }
        stopObserving?.();
        display.close();
        if (measured !== undefined) printVerdict(measured, display, session);
        journal.close();
        await events?.flush();
    }
    if (ended.error !== undefined) throw ended.error;
    if (unmeasured !== undefined) io.stderr.write(`quorate: ${unmeasured}\n`);
    // An unattended run has its own advice. This advice names the application's URL, so it is not sent to a webhook.
    if (ended.isForBudget && supervisor === undefined)
        io.stderr.write(`quorate: ${budgetAdvice(run, session, { measured, counts, leftAtStart }).join("\n")}\n`);
    // The prober's verdict decides the exit status of a run that has succeeded.
    if (ended.exitCode !== EXIT.ok || measured === undefined) return ended.exitCode;
    return measured.unsaved ? EXIT.failed : measured.code === 0 ? EXIT.ok : EXIT.overBudget;
}

/** Waits until each announced outage is over or overdue, or a signal arrives. */
async function awaitServices<C extends Context>(run: PlanRun<C>, prober: Prober | undefined): Promise<void> {
    const { ports, stop, reporter } = run;
    const since = ports.clock.now().getTime();
    for (let round = 0; stop.reason === undefined; round++) {
        const awaited = (await prober?.awaitedServices?.(since)) ?? [];
        if (awaited.length === 0) return;
        if (round === 0) reporter.line(`waiting for a ready pod of Service ${shortList(awaited)}`);
        await ports.clock.pause(1000);
    }
}

/** What a rolling run reports in place of a verdict. */
function unmeasuredText({ session, isAborting }: Pick<Execution, "session" | "isAborting">): string {
    const ofProber = isAborting ? "the prober did not start" : "the run resumed during its outage";
    return `availability was not measured (${session.whyUnmeasured ?? (session.startProber ? ofProber : "--no-probe")})`;
}

/** The final notice is sent when the command exits, with any error that it throws. */
function recordEnd(
    { session, runId }: Pick<Execution, "session" | "runId">,
    state: RunEnding["state"],
    text: string,
    measured: ProberResult | undefined,
): void {
    if (measured?.exceeded) session.supervisor?.fail(runId, measured.exceeded);
    // A drill evaluates its own measurement, and has no summary.
    const isMeasured = measured?.summary && !(measured.isApiOnly && measured.code === 0);
    const verdict = isMeasured ? (VERDICTS[measured.code] ?? "inconclusive") : "not measured";
    session.notifier?.add(`${text}\n${measured?.summary ?? ""}${measured?.unsaved ?? ""}`.trim(), { state, verdict });
}

/**
 * Starts the prober. If that fails, the run stops, unless it is aborting or has to end its own outage. If no host is in
 * progress, it also releases the lock.
 */
async function startProber<C extends Context>(
    { folder, session, lock, isAborting }: Execution<C>,
    run: PlanRun<C>,
): Promise<Prober | undefined> {
    if (folder === undefined) return undefined;
    try {
        const write = (text: string) => run.reporter.line(text.trim().replace(/^quorate: /, ""));
        return await session.startProber?.(folder, write, run.action.outageJudge?.(run));
    } catch (error) {
        if (isAborting) return void run.reporter.warn(`aborting without the prober: ${errorLine(error)}`);
        const [outage] = currentOutages(run, run.journal.entries);
        if (outage !== undefined) {
            run.reporter.warn(`availability is not measured until ${outage.host} is back`);
            return undefined;
        }
        if (hostsIn(run.journal.entries, ["away", "back"]).length === 0) {
            await cleanUpRun(run, "stopped", errorLine(error));
            await lock.release();
        }
        throw error;
    }
}

/** Prints the verdict, and writes it to the run's log, which outlasts a closed terminal. */
function printVerdict(
    { code, summary, report, unsaved }: ProberResult,
    display: Display,
    { io, format }: Session,
): void {
    const why = code === 0 ? "" : code === 1 ? "the error budget is exceeded; " : "the measurement is inconclusive; ";
    (format === undefined ? io.stdout : io.stderr).write(summary);
    io.stderr.write(`quorate: ${why}${unsaved ?? `the report is ${report}`}\n`);
    summary.split("\n").filter(Boolean).forEach(display.log);
}

/** Adds what to do about a run that keeps its lock. */
function withAdvice<C extends Context>(error: unknown, run: PlanRun<C>, next: string): unknown {
    const { action, journal, runId, plan, inventory } = run;
    const isOver = error instanceof LockLostError || journal.entries.at(-1)?.kind === "end";
    if (isOver || action.resumeCommand !== RESUME) return error;
    const unlock = `release the lock with \`quorate unlock --run ${runId}\``;
    const subjects = error instanceof HostRunFailed ? [error.host] : hostsIn(journal.entries, ["away", "back"]);
    const stuck = subjects.filter((subject) => plannedHosts(plan).includes(subject)).join(", ");
    const advice =
        action.journal === undefined || stuck === ""
            ? `fix the cause, then run ${next}; if a host is permanently lost, ${unlock}`
            : `fix ${stuck}, then run ${next}; if ${stuck} is permanently lost, first ${remediesFor(inventory).removeHost}, or ${unlock} and roll back the rest by hand`;
    const stopped = `the run has stopped and keeps its lock: ${advice}`;
    if (action.journal === undefined && error instanceof HostRunFailed && error.cause instanceof RefusedError)
        return new RefusedError(action.noun, error.cause.seen, stopped);
    return new Error(`${errorLine(error)}; ${stopped}`, { cause: error });
}

/** Describes what the run would leave half done, for an operator who is about to kill the process. */
export function leftBehind({ action, journal, runId }: Pick<PlanRun<Context>, "action" | "journal" | "runId">): string {
    const records = runState(journal.entries);
    const inProgress = hostsIn(journal.entries, ["away", "back"]).map((key) => {
        const { stage, last = "" } = records[key] ?? {};
        const state = stage === "back" ? "past the point of no return" : "can be rolled back";
        return `${subjectOf(key)} (${state}${last && `; ${last}`})`;
    });
    const left = inProgress.join(", ") || "no host half done";
    const abort = action.resumeCommand === RESUME ? ", `quorate abort` rolls it back" : "";
    return `one more signal exits at once and leaves behind ${left}, and the lock of run ${runId}: \`${action.resumeCommand}\` then finishes it${abort}; without a signal the run stops by itself`;
}
