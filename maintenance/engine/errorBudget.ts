import { errorLine } from "../base/errors";
import { stopsApi } from "../ports/outages";
import type { Context } from "../phases/hostScope";
import type { RequestCounts } from "../probe/requestCounts";
import { exceededByServices } from "../probe/services/outages";
import { type PlanRun, RESUME, type Stopped } from "./action";
import { plannedHosts } from "./plan";
import { plannedOutages } from "./plannedOutages";
import type { JournalEntry } from "./journal/journal";
import { hostsLeft } from "./runPlan";
import type { Prober, ProberResult, Session } from "./session";

/** The suffix of the reason when the error budget stops a run. Journals store it, so it must not change. */
const CONSEQUENCE = ", so no further host starts";

/**
 * Why no further host may start: the error budget is exceeded, or the prober cannot say whether it is. An inconclusive measurement stops
 * nothing by itself.
 */
export async function stopForBudget<C extends Context>(
    run: PlanRun<C>,
    prober: Prober | undefined,
    session: Session,
): Promise<Stopped | undefined> {
    if ((session.supervisor === undefined && expectsFailures(run)) || hostsLeft(run).length === 0) return undefined;
    const reason = await whyOverBudget(run.runId, prober, session);
    return reason === undefined ? undefined : { kind: "refused", why: reason + CONSEQUENCE, isForBudget: true };
}

/** What has exceeded the error budget, or why the prober cannot say. Undefined if the run is within it. */
export async function whyOverBudget(
    runId: string,
    prober: Prober | undefined,
    { supervisor }: Session,
): Promise<string | undefined> {
    try {
        const exceeded = await prober?.exceededSoFar?.();
        if (exceeded) supervisor?.fail(runId, exceeded);
        return exceeded || undefined;
    } catch (error) {
        return `could not check the error budget: ${errorLine(error)}`;
    }
}

/**
 * Whether failed requests are expected, so that the error budget does not stop the run. A run for a single host may be
 * fixing the failures, as `quorate undrain` does. The journal of an earlier release may have a `certs renew` whose API
 * outage was announced, but not accepted. The prober counts that outage.
 */
function expectsFailures<C extends Context>(run: PlanRun<C>): boolean {
    if (new Set(plannedHosts(run.plan)).size === 1) return true;
    return plannedOutages(run).some((outage) => stopsApi(outage) && !run.action.downtime?.isAccepted(run, outage));
}

/** Whether {@link stopForBudget} has ended the last attempt of a run. */
export function hasStoppedForBudget(entries: readonly JournalEntry[]): boolean {
    const last = entries.at(-1);
    return last?.kind === "end" && last.detail?.endsWith(CONSEQUENCE) === true;
}

/** One invocation of a run. */
interface Attempt {
    readonly measured: ProberResult | undefined;
    readonly counts: RequestCounts | undefined;
    /** How many hosts were left at its start. */
    readonly leftAtStart: number;
}

/** The ways to continue after {@link stopForBudget}, as lines. */
export function budgetAdvice<C extends Context>(
    run: PlanRun<C>,
    { proberOptions = [] }: Session,
    { measured, counts, leftAtStart }: Attempt,
): string[] {
    const left = hostsLeft(run).length;
    const allowance = allowanceFor(counts, left / Math.max(1, leftAtStart - left));
    const isResumable = run.action.resumeCommand === RESUME;
    const resume = (options: readonly string[]) => `\`${[RESUME, ...options].join(" ")}\``;
    const others = proberOptions.filter((option) => !option.startsWith("--budget-"));
    const hasOutageBudget = proberOptions.some((option) => option.startsWith("--budget-outage"));
    const again = isResumable ? resume(proberOptions) : "the same command";
    const hasServiceOutage = exceededByServices(measured?.services, undefined).length > 0;
    const budget = `--budget-failed ${allowance}${hasServiceOutage ? " --budget-outage 1h" : ""}`;
    const accepting = isResumable
        ? resume([...others, budget])
        : `the same command with \`${budget}\`${hasOutageBudget && !hasServiceOutage ? " and without --budget-outage" : ""}`;
    return [
        ...(measured?.exceeded
            ? [
                  "requests are counted from 0 again when the run continues; the report and `quorate doctor` show why they failed",
                  `  after a fix, run ${again}`,
                  `  to accept ${hasServiceOutage ? "such outages" : "more failed requests"}, run ${accepting}`,
              ]
            : [`to continue, run ${again}`]),
        ...(isResumable ? ["  to end the run here, run `quorate abort --no-probe`"] : []),
    ];
}

/**
 * The error budget to suggest: twice the failures expected for the remaining hosts, rounded up to one significant
 * digit.
 * @param ratio remaining hosts divided by measured hosts
 */
function allowanceFor(counts: RequestCounts | undefined, ratio: number): number {
    const { failed = 0, accepted = 0, allowed = 0 } = counts ?? {};
    const expected = Math.max(10, 2 * Math.max(failed - accepted, allowed) * Math.max(1, ratio));
    const unit = 10 ** Math.floor(Math.log10(expected));
    return Math.ceil(expected / unit) * unit;
}
