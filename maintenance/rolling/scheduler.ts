import { isOpen } from "../base/window";
import { findingLines } from "../checks/check";
import type { PlanRun, Scheduler, Stopped } from "../engine/action";
import { type Step, subjectOf } from "../engine/plan";
import { reasonToStop } from "../engine/runPlan";
import { summary } from "../phases/awaitNonePending";
import type { RunSettings } from "../phases/runSettings";
import {
    alertFindings,
    gateAdvice,
    type GatedAction,
    type GateFinding,
    podFindings,
    undeferred,
} from "../preflight/gates";

const INTERVAL_MILLISECONDS = 5000;
const SECONDS_BETWEEN_STOP_CHECKS = 60;

/** An action that waits for the cluster and the operator's gates between hosts. */
export interface ScheduledAction extends GatedAction {
    /** Waits until the cluster is ready for the next of these hosts, or a signal arrives. Returns why it is not; empty when it is. */
    awaitNext?(run: PlanRun, next: readonly string[]): Promise<string>;
    /** Whether the steps depend on their order, so that only workers may overtake a worker that a gate defers. */
    isOrdered?(run: PlanRun): boolean;
}

type ScheduledRun = PlanRun & { readonly action: ScheduledAction };

/** When a rolling run starts its next hosts. */
export const SCHEDULER: Scheduler = { withoutDeferred, mayOvertake, awaitDeferred, delay, awaitCluster };

async function withoutDeferred(run: PlanRun, hosts: readonly string[]): Promise<string[]> {
    const findings = await podFindings(run, hosts);
    for (const text of findingLines(findings)) run.reporter.line(text);
    return undeferred(hosts, findings);
}

function mayOvertake(run: ScheduledRun, step: Step, deferred: readonly Step[]): boolean {
    // Hosts of one role finish one zone before they start the next.
    if (deferred.some(({ role, zone }) => role === step.role && zone !== step.zone)) return false;
    if (deferred.length === 0 || run.action.isOrdered?.(run) !== true) return true;
    return [step, ...deferred].every(({ role }) => role === "worker");
}

async function awaitDeferred(run: PlanRun, hosts: readonly string[]): Promise<string> {
    const observe = async (): Promise<GateFinding[]> => {
        const findings = await podFindings(run, hosts);
        return undeferred(hosts, findings).length > 0 ? [] : findings;
    };
    return awaitPassing(run, await observe(), observe, "every");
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
        if (blocked !== "") return blocked;
    }
}

/** A signal and the end of the window also end the wait. @param timedOut how many gates must time out to end it */
async function awaitPassing(
    { ports: { clock }, stop, window, reporter }: PlanRun,
    first: readonly GateFinding[],
    observe: () => Promise<GateFinding[]>,
    timedOut: "some" | "every",
): Promise<string> {
    const start = clock.monotonic();
    let reported = "";
    for (let found = first; found.length > 0; found = await observe()) {
        const line = summary(findingLines(found));
        const isOverdue = found[timedOut](({ gate }) => clock.monotonic() - start >= gate.timeout.milliseconds);
        if (isOverdue || stop.reason !== undefined || (window !== undefined && !isOpen(window, clock.now())))
            return `${line}; ${gateAdvice(found)}`;
        if (line !== reported) for (const text of findingLines(found)) reporter.line(`waiting: ${text}`);
        reported = line;
        await clock.pause(INTERVAL_MILLISECONDS);
    }
    return "";
}
