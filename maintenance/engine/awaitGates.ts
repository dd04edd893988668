import { isOpen } from "../base/window";
import { summary } from "../phases/awaitNothingLeft";
import type { Context } from "../phases/hostScope";
import { alertBlockages, type Blockage, blockageTexts, gateAdvice, podBlockages, undeferred } from "./gates";
import type { Step } from "./plan";
import type { PlanRun } from "./runPlan";

const INTERVAL_MILLISECONDS = 5000;

/** Between hosts: waits for the action's conditions and the alert gates. Returns why no host may start; empty if one may. */
export async function awaitCluster<C extends Context>(run: PlanRun<C>, next: readonly string[]): Promise<string> {
    // The action's conditions may no longer hold after a wait for the gates.
    for (;;) {
        const why = await run.action.awaitNext?.(run, next);
        if (why) return why;
        const found = await alertBlockages(run);
        if (found.length === 0) return "";
        const blocked = await awaitPassing(run, found, () => alertBlockages(run), "some");
        if (blocked !== "") return blocked;
    }
}

/** Those of these hosts that no pod gate defers. Reports the others. */
export async function withoutDeferred<C extends Context>(run: PlanRun<C>, hosts: readonly string[]): Promise<string[]> {
    const blockages = await podBlockages(run, hosts);
    for (const text of blockageTexts(blockages)) run.reporter.line(text);
    return undeferred(hosts, blockages);
}

/** Waits until any of these deferred hosts may start. Returns why none may; empty if one may. */
export async function awaitDeferred<C extends Context>(run: PlanRun<C>, hosts: readonly string[]): Promise<string> {
    const observe = async (): Promise<Blockage[]> => {
        const blockages = await podBlockages(run, hosts);
        return undeferred(hosts, blockages).length > 0 ? [] : blockages;
    };
    return awaitPassing(run, await observe(), observe, "every");
}

/** Whether a step may run before earlier ones that are deferred. */
export function mayOvertake<C extends Context>(run: PlanRun<C>, step: Step, deferred: readonly Step[]): boolean {
    if (deferred.length === 0 || run.action.isOrdered?.(run) !== true) return true;
    return [step, ...deferred].every(({ role }) => role === "worker");
}

/** A signal and the end of the window also end the wait. @param timedOut how many gates must time out to end it */
async function awaitPassing<C extends Context>(
    { ports: { clock }, stop, window, reporter }: PlanRun<C>,
    first: readonly Blockage[],
    observe: () => Promise<Blockage[]>,
    timedOut: "some" | "every",
): Promise<string> {
    const start = clock.monotonic();
    let reported = "";
    for (let found = first; found.length > 0; found = await observe()) {
        const line = summary(blockageTexts(found));
        const isOverdue = found[timedOut](({ gate }) => clock.monotonic() - start >= gate.timeout.milliseconds);
        if (isOverdue || stop.reason !== undefined || (window !== undefined && !isOpen(window, clock.now())))
            return `${line}; ${gateAdvice(found)}`;
        if (line !== reported) for (const text of blockageTexts(found)) reporter.line(`waiting: ${text}`);
        reported = line;
        await clock.pause(INTERVAL_MILLISECONDS);
    }
    return "";
}
