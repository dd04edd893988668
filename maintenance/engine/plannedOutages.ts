import { type Outage, stopsApi } from "../ports/outages";
import type { Context } from "../phases/hostScope";
import type { Action } from "./action";
import type { JournalEntry } from "./journal/journal";
import { hostsIn } from "./journal/runState";
import type { Plan } from "./plan";

type PlannedRun<C extends Context> = C & { readonly action: Action<C>; readonly plan: Plan };

/** The outages of a whole plan, in its order. */
export function plannedOutages<C extends Context>(run: PlannedRun<C>): Outage[] {
    return run.plan.steps.flatMap((step) =>
        step.hosts.flatMap((host) => run.action.downtime?.outages(run, step, host) ?? []),
    );
}

/** The outages of the hosts that the journal has in progress. */
export function currentOutages<C extends Context>(run: PlannedRun<C>, entries: readonly JournalEntry[]): Outage[] {
    const hosts = hostsIn(entries, ["away", "back"]);
    return hosts.length === 0 ? [] : plannedOutages(run).filter(({ host }) => hosts.includes(host));
}

/** Whether the API is down, and the run has a host in progress that accounts for it. */
export async function isInApiOutage<C extends Context>(
    run: PlannedRun<C>,
    entries: readonly JournalEntry[],
): Promise<boolean> {
    return currentOutages(run, entries).some(stopsApi) && (await run.action.downtime?.isApiDown(run)) === true;
}
