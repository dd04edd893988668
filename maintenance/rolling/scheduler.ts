import { findingLines } from "../base/check";
import type { PlanRun, Scheduler, Stopped } from "../engine/action";
import { hostsIn } from "../engine/journal/runState";
import { plannedHosts, type Step, subjectOf } from "../engine/plan";
import { reasonToStop } from "../engine/runPlan";
import { summary } from "../phases/waits";
import type { RunSettings } from "../phases/runSettings";
import { alertFindings, type GatedAction, undeferred } from "./preflight/gates";
import { type Deferral, deferralAdvice, deferrals, isRefusal, timeoutOf } from "./deferrals";

const INTERVAL_MILLISECONDS = 5000;
const SECONDS_BETWEEN_STOP_CHECKS = 60;

/** An action that waits for the cluster and the operator's gates between hosts. */
export interface ScheduledAction extends GatedAction {
    /** Whether the sequences that are named after a role drain their nodes. */
    readonly evictsPods?: true;
    /** Waits until the cluster is ready for the next of these hosts, or a signal arrives. Returns why it is not; empty when it is. */
    awaitNext?(run: PlanRun, next: readonly string[]): Promise<string>;
    /** Whether the steps depend on their order, so that only workers may overtake a worker that a gate defers. */
    isOrdered?(run: PlanRun): boolean;
}

type ScheduledRun = PlanRun & { readonly action: ScheduledAction };

/** When a rolling run starts its next hosts. */
export const SCHEDULER: Scheduler = { withoutDeferred, mayOvertake, awaitDeferred, delay, awaitCluster };

async function withoutDeferred(run: PlanRun, hosts: readonly string[], isLast: boolean): Promise<string[]> {
    const findings = await deferrals(run, hosts, isLast);
    for (const text of findingLines(findings)) run.reporter.line(text);
    return undeferred(hosts, findings);
}

async function mayOvertake(run: ScheduledRun, step: Step, deferred: readonly Step[]): Promise<boolean> {
    // Hosts of one role finish one zone before they start the next, apart from those that need the operator.
    const ofOtherZones = deferred.filter(({ role, zone }) => role === step.role && zone !== step.zone);
    const done = hostsIn(run.journal.entries, ["done", "skipped"]);
    const waiting = plannedHosts({ steps: ofOtherZones }).filter((host) => !done.includes(host));
    if (undeferred(waiting, (await deferrals(run, waiting, true)).filter(isRefusal)).length > 0) return false;
    if (deferred.length === 0 || run.action.isOrdered?.(run) !== true) return true;
    return [step, ...deferred].every(({ role }) => role === "worker");
}

async function awaitDeferred(run: PlanRun, hosts: readonly string[]): Promise<string> {
    const observe = async (): Promise<Deferral[]> => {
        const findings = await deferrals(run, hosts, true);
        return undeferred(hosts, findings).length > 0 ? [] : findings;
    };
    const found = await awaitPassing(run, await observe(), observe, "every");
    if (found.length === 0) return "";
    // The other hosts are finished, and get the same verification as at the end of a run.
    const done = hostsIn(run.journal.entries, ["done"]);
    const unhealthy = done.length > 0 && found.some(isRefusal) ? await run.action.verify?.(run, done) : "";
    return `${unhealthy ? `the cluster is not healthy: ${unhealthy}; ` : ""}${whyBlocked(run, found)}`;
}

/** Names every loss, because the advice gives all of them up. */
function whyBlocked(run: PlanRun, found: readonly Deferral[]): string {
    const lines = findingLines(found);
    return [found.some(isRefusal) ? lines.join("; ") : summary(lines), deferralAdvice(run, found)]
        .filter(Boolean)
        .join("; ");
}

/** `--host-delay`: lets a slow fault show before the gates of the next host. */
async function delay(run: PlanRun): Promise<Stopped | undefined> {
    const { journal, ports, reporter, stopReason } = run;
    const { hostDelay }: RunSettings = run.settings;
    const last = journal.entries
        .filter((entry) => entry.kind === "host")
        .findLast(({ host }) => subjectOf(host) === host);
    if (hostDelay === undefined || last?.state !== "done") return undefined;
    reporter.line(`waiting ${hostDelay} before the next host`);
    const end = ports.clock.monotonic() + hostDelay.milliseconds;
    for (let second = 0; ports.clock.monotonic() < end; second++) {
        const stopped =
            reasonToStop(run) ?? (second % SECONDS_BETWEEN_STOP_CHECKS === 0 ? await stopReason?.() : undefined);
        if (stopped !== undefined) return stopped;
        await ports.clock.pause(1000);
    }
    return reasonToStop(run);
}

async function awaitCluster(run: ScheduledRun, next: readonly string[]): Promise<string> {
    // Loop, because the action's own conditions may no longer hold after a wait for the gates.
    for (;;) {
        const why = await run.action.awaitNext?.(run, next);
        if (why) return why;
        const found = await alertFindings(run);
        if (found.length === 0) return "";
        const blocked = await awaitPassing(run, found, () => alertFindings(run), "some");
        if (blocked.length > 0) return whyBlocked(run, blocked);
    }
}

/**
 * Returns what still blocks; nothing once all have passed. A reason to stop the run also ends the wait.
 * @param timedOut how many findings must time out to end it
 */
async function awaitPassing(
    run: PlanRun,
    first: readonly Deferral[],
    observe: () => Promise<Deferral[]>,
    timedOut: "some" | "every",
): Promise<readonly Deferral[]> {
    const { clock } = run.ports;
    const start = clock.monotonic();
    let reported = "";
    for (let found = first; found.length > 0; found = await observe()) {
        const line = summary(findingLines(found));
        const isOverdue = found[timedOut](
            (each) => clock.monotonic() - start >= timeoutOf(run, each, found).milliseconds,
        );
        if (isOverdue || reasonToStop(run) !== undefined) return found;
        if (line !== reported) for (const text of findingLines(found)) run.reporter.line(`waiting: ${text}`);
        reported = line;
        await clock.pause(INTERVAL_MILLISECONDS);
    }
    return [];
}
