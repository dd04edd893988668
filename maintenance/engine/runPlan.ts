import { DeferredError, InterruptedError, LockLostError, RefusedError } from "../base/errors";
import type { RunReporter } from "../base/runReporter";
import { isOpen } from "../base/window";
import { type Context, newBatchScope } from "../phases/hostScope";
import { type PlanRun, type RunOutcome, sequenceFor, type Stopped } from "./action";
import { lockstepKey, plannedHosts, type Step, subjectOf } from "./plan";
import { isInApiOutage } from "./plannedOutages";
import { expiringToken } from "./expiringToken";
import { HostRun, HostRunFailed, type HostRunResult } from "./hostRun";
import type { Journal } from "./journal/journal";
import { hostsIn } from "./journal/runState";

// Runs the steps of a plan, one host or batch at a time, or rolls back the hosts in progress. The journal records each
// host's stage: `away` (can be rolled back), `back` (past the point of no return), or a final one.

/**
 * Runs what is left of a plan, step by step.
 * @throws HostRunFailed for a host that is stuck: nothing else is touched until the run is resumed or aborted
 * @throws LockLostError when nothing more may be changed
 */
export async function runPlan<C extends Context>(run: PlanRun<C>): Promise<RunOutcome> {
    const { action, journal, plan } = run;
    await skipAbsentHosts(run);
    if (!(await isInApiOutage(run, journal.entries))) {
        await action.markPending?.(run, hostsIn(journal.entries, ["done"]), false);
        await action.markPending?.(run, remainingKeys(run), true);
    }
    const committed = plan.steps.filter(({ mode }) => mode === "finish");
    for (const key of remainingKeys(run, committed)) await journal.append({ kind: "host", host: key, state: "back" });
    const stopped = await runSteps(run);
    if (stopped !== undefined) {
        const { isDeferred, ...reason } = stopped;
        const outcome = { ...reason, left: remainingKeys(run) };
        // A timer may leave the same host out of every run, so what follows the hosts must not wait for it.
        if (isDeferred) await afterDeferral(run, outcome.left);
        await cleanUpRun(run, "stopped", outcome.why);
        return outcome;
    }
    const problems = (await action.verify?.(run, hostsIn(journal.entries, ["done"]))) ?? "";
    const after = problems === "" ? await action.afterHosts?.(run) : undefined;
    const unhealthy = after?.unhealthy ?? problems;
    if (unhealthy !== "" && run.stop.reason !== undefined) {
        // The cluster may only have needed more time, so this is no verdict on it.
        const why = `${run.stop.reason} ended the wait for a healthy cluster (${unhealthy})`;
        await cleanUpRun(run, "stopped", why);
        return { kind: "interrupted", why, cause: new InterruptedError(why), left: [] };
    }
    await cleanUpRun(run, "finished");
    const skipped = hostsIn(journal.entries, ["skipped"]);
    return { kind: "finished", skipped, unhealthy, ...(after?.summary && { afterHosts: after.summary }) };
}

async function afterDeferral<C extends Context>(run: PlanRun<C>, left: readonly string[]): Promise<void> {
    if (run.action.afterHosts === undefined || hostsIn(run.journal.entries, ["done"]).length === 0) return;
    await run.action.markPending?.(run, left, false);
    const { summary, unhealthy } = await run.action.afterHosts(run);
    if (summary !== "") run.reporter.line(summary);
    if (unhealthy !== "") run.reporter.warn(unhealthy);
}

/** The hosts that were in progress when a run was aborted. */
export interface Aborted {
    readonly finished: string[];
    readonly putBack: string[];
    /** For each host that is stuck, why, and what to do. Missing if there is none. */
    readonly abandoned?: string[];
}

/**
 * Rolls back every host that the journal has in progress, or finishes it if it is past the point of no return. One that is stuck does not
 * hold up the others.
 * @param mayAbandon whether the run ends although a host is still stuck where it was
 * @throws HostRunFailed when a host can be neither rolled back nor finished
 * @throws LockLostError when nothing more may be changed
 */
export async function abortRun<C extends Context>(run: PlanRun<C>, mayAbandon = false): Promise<Aborted> {
    await skipAbsentHosts(run);
    if (!(await isInApiOutage(run, run.journal.entries)))
        await run.action.markPending?.(run, plannedHosts(run.plan), false);
    const finished = hostsIn(run.journal.entries, ["back"]);
    const putBack = hostsIn(run.journal.entries, ["away"]);
    const hostRuns = (keys: readonly string[], batch?: readonly string[]) =>
        keys.flatMap((key) =>
            run.plan.steps
                .filter((step) => keysOf(run, step).includes(key))
                .map((step) => ({ key, hostRun: new HostRun(run, step, key, batch ?? [key]) })),
        );
    const failures: unknown[] = [];
    const abandoned = new Map<string, string>();
    for (const { key, hostRun } of [...hostRuns(putBack), ...hostRuns(finished, finished)]) {
        const why = await hostRun.abort(mayAbandon).catch((error: unknown) => void failures.push(error));
        if (why !== undefined) abandoned.set(key, why);
        if (findLockLoss(failures)) break;
    }
    if (failures.length > 0) throw fail(run, failures);
    for (const key of abandoned.keys()) run.reporter.hostEnded(subjectOf(key), "failed", "it is still stuck");
    // A host that had to be finished may have failed its verification, and been rolled back instead.
    const failed = hostsIn(run.journal.entries, ["put-back"]).filter((key) => finished.includes(key));
    await cleanUpRun(run, "aborted");
    return {
        finished: finished.filter((key) => !failed.includes(key) && !abandoned.has(key)),
        putBack: [...putBack.filter((key) => !abandoned.has(key)), ...failed],
        ...(abandoned.size > 0 && { abandoned: [...abandoned.values()] }),
    };
}

/** Runs the steps in the plan's order, except that a step with a deferred host is tried again after the others. */
async function runSteps<C extends Context>(run: PlanRun<C>): Promise<Stopped | undefined> {
    const { scheduler } = run.action;
    // Resume interrupted steps first. They may have overtaken earlier steps that were deferred.
    const begun = run.plan.steps.filter((step) => step.mode === undefined && isBegun(run, keysOf(run, step)));
    let open = [...new Set([...begun, ...run.plan.steps])];
    for (;;) {
        const deferred: Step[] = [];
        for (const step of [...open]) {
            if ((await scheduler?.mayOvertake(run, step, deferred)) === false) break;
            const result = await (step.mode === "undo" ? undoStep(run, step) : runStep(run, step));
            if (result === "deferred") deferred.push(step);
            else if (result !== undefined) return result;
            else open = open.filter((other) => other !== step);
        }
        if (deferred.length === 0) return undefined;
        const why = await scheduler?.awaitDeferred(run, remainingKeys(run, deferred));
        if (why) return run.stop.reason === undefined ? { kind: "refused", why, isDeferred: true } : reasonToStop(run);
    }
}

async function undoStep<C extends Context>(run: PlanRun<C>, step: Step): Promise<undefined> {
    for (const key of keysOf(run, step)) {
        await new HostRun(run, step, key, [key]).rollBack().catch((error: unknown) => {
            throw fail(run, [error]);
        });
    }
}

async function runStep<C extends Context>(run: PlanRun<C>, step: Step): Promise<Stopped | "deferred" | undefined> {
    await startOver(run, step);
    for (let left = remainingKeys(run, [step]); left.length > 0; left = remainingKeys(run, [step])) {
        const next = isBegun(run, left) ? left : await startable(run, left);
        if (!Array.isArray(next)) return next;
        if (next.length === 0) return "deferred";
        const batch = await nextBatch(run, next);
        const stopped =
            (isBegun(run, batch) ? undefined : ((await run.stopReason?.()) ?? reasonToStop(run))) ??
            (await reportResults(run, await runBatch(run, step, batch)));
        if (stopped !== undefined) return stopped;
        await run.action.markPending?.(run, batch, false);
    }
    return undefined;
}

/** Waits until the cluster is ready, and returns the hosts that are not deferred. A Job may start during the wait. */
async function startable<C extends Context>(run: PlanRun<C>, left: readonly string[]): Promise<string[] | Stopped> {
    const next = await withoutDeferred(run, left);
    return next.length === 0 ? next : ((await awaitNext(run, next)) ?? withoutDeferred(run, next, true));
}

async function withoutDeferred<C extends Context>(
    run: PlanRun<C>,
    hosts: readonly string[],
    isLast = false,
): Promise<string[]> {
    return run.action.scheduler?.withoutDeferred(run, hosts, isLast) ?? [...hosts];
}

async function startOver<C extends Context>(run: PlanRun<C>, step: Step): Promise<void> {
    const hosts = hostsIn(run.journal.entries, ["away"]).filter((key) => step.hosts.includes(key));
    if (hosts.length === 0) return;
    const isDeferred = (await withoutDeferred(run, hosts)).length < hosts.length;
    if (isDeferred || (await run.action.startsOver?.(run))) await undoStep(run, { ...step, hosts });
}

async function awaitNext<C extends Context>(run: PlanRun<C>, next: readonly string[]): Promise<Stopped | undefined> {
    const { scheduler } = run.action;
    const stopped = reasonToStop(run) ?? (await run.stopReason?.()) ?? (await scheduler?.delay(run));
    if (stopped !== undefined) return stopped;
    const why = await scheduler?.awaitCluster(run, next);
    if (!why) await run.beforeHosts?.();
    return why && run.stop.reason === undefined ? { kind: "refused", why } : reasonToStop(run);
}

/** Hosts in progress come first. */
async function nextBatch<C extends Context>(run: PlanRun<C>, left: readonly string[]): Promise<readonly string[]> {
    const begun = left.filter((key) => isBegun(run, [key]));
    if (begun.length > 0) return begun;
    return left.length < 2 ? left : (run.action.nextBatch?.(run, left) ?? left);
}

function isBegun({ journal }: { readonly journal: Journal }, batch: readonly string[]): boolean {
    return hostsIn(journal.entries, ["away", "back"]).some((key) => batch.includes(key));
}

/** Why no other host may start: a signal, an expiring token, or a closed window. */
export function reasonToStop<C extends Context>(run: PlanRun<C>): Stopped | undefined {
    const { stop, window, ports } = run;
    if (stop.reason !== undefined)
        return { kind: "interrupted", why: stop.reason, cause: new InterruptedError(stop.reason) };
    const expiring = expiringToken(run);
    if (expiring !== undefined) return { kind: "refused", why: `${expiring}, so get a new token` };
    if (window === undefined || isOpen(window, ports.clock.now())) return undefined;
    return { kind: "window-closed", why: `the window ${window.text} is closed` };
}

type Result = { readonly key: string } & HostRunResult;

/** When one host fails, the others of its batch roll back if they still can. */
async function runBatch<C extends Context>(run: PlanRun<C>, step: Step, batch: readonly string[]): Promise<Result[]> {
    const shared = newBatchScope();
    const outcomes = await Promise.allSettled(
        batch.map(async (key) => {
            try {
                return { key, ...(await new HostRun(run, step, key, batch, shared).run()) };
            } catch (error) {
                run.stop.request(`${subjectOf(key)} has failed`);
                throw error;
            }
        }),
    );
    const failures = outcomes.flatMap((outcome) => (outcome.status === "rejected" ? [outcome.reason as unknown] : []));
    if (failures.length > 0) throw fail(run, failures);
    return outcomes.flatMap((outcome) => (outcome.status === "fulfilled" ? [outcome.value] : []));
}

/**
 * Reports the stuck hosts, and returns the error to throw. A lost lock takes precedence over the failures that it has
 * caused.
 */
function fail({ reporter }: { readonly reporter: RunReporter }, failures: readonly unknown[]): unknown {
    const stuck = failures.filter((failure) => failure instanceof HostRunFailed);
    for (const { host, message } of stuck) reporter.hostEnded(host, "failed", message);
    const loss = findLockLoss(failures);
    const halfDone = stuck.map(({ host, phase }) => `${host} in phase ${phase}`);
    return loss === undefined ? failures[0] : new LockLostError(loss.what, halfDone);
}

function findLockLoss(failures: readonly unknown[]): LockLostError | undefined {
    const causes = failures.map((failure) => (failure instanceof HostRunFailed ? failure.cause : failure));
    return causes.find((cause) => cause instanceof LockLostError);
}

async function reportResults<C extends Context>(
    run: PlanRun<C>,
    results: readonly Result[],
): Promise<Stopped | undefined> {
    let stopped: Stopped | undefined;
    for (const result of results) {
        const subject = subjectOf(result.key);
        if (result.kind === "done") {
            run.reporter.hostEnded(subject, "done", "");
            continue;
        }
        const { because: cause } = result;
        if (run.action.skips?.(run, cause)) {
            await skip(run, result.key, cause.message);
            continue;
        }
        run.reporter.hostEnded(subject, "put-back", cause.message);
        if (cause instanceof DeferredError) continue;
        const kind = cause instanceof RefusedError ? "refused" : "failed";
        stopped ??= { kind: cause instanceof InterruptedError ? "interrupted" : kind, why: cause.message, cause };
    }
    return stopped;
}

/** Removes the run's own marks once no host is in progress, and ends its journal. */
export async function cleanUpRun<C extends Context>(
    run: PlanRun<C>,
    outcome: "finished" | "aborted" | "stopped",
    detail?: string,
): Promise<void> {
    await run.action.cleanUp?.(run);
    await run.journal.settle?.({ remove: true });
    await run.journal.append({ kind: "end", outcome, ...(detail === undefined ? {} : { detail }) });
}

/** Hosts that were removed from the configuration or taken out of service since the plan was made are neither changed nor rolled back. */
async function skipAbsentHosts<C extends Context>(run: PlanRun<C>): Promise<void> {
    const present = run.inventory.hosts.map(({ name }) => name);
    for (const key of hostsLeft(run).filter((each) => !present.includes(each)))
        await skip(
            run,
            key,
            run.inventory.outOfService?.includes(key) ? "it is out of service" : "it is no longer in the configuration",
        );
}

async function skip<C extends Context>({ journal, reporter }: PlanRun<C>, host: string, detail: string): Promise<void> {
    await journal.append({ kind: "host", host, state: "skipped", detail });
    reporter.hostEnded(host, "skipped", detail);
}

/** The journal keys of a step: its hosts, or one key for a lockstep step. */
function keysOf<C extends Context>({ sequences }: PlanRun<C>, step: Step): readonly string[] {
    return sequenceFor(sequences, step).lockstep ? [lockstepKey(step)] : step.hosts;
}

/** The hosts that a run has neither finished nor skipped. */
export function hostsLeft<C extends Context>(run: PlanRun<C>): string[] {
    return remainingKeys(run).filter((key) => subjectOf(key) === key);
}

function remainingKeys<C extends Context>(run: PlanRun<C>, steps = run.plan.steps): string[] {
    const over = hostsIn(run.journal.entries, ["done", "skipped"]);
    return steps.flatMap((step) => keysOf(run, step)).filter((key) => !over.includes(key));
}
