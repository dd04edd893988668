import { Duration } from "../../model/duration";
import type { Measurement } from "./measurement";
import type { TargetReport } from "./reportShape";

/** The error budget of a run, and the limits within which its measurement is valid. */
export interface Budget {
    /** The allowed number of failed requests, over all counted targets. */
    readonly failed: number;
    readonly outage: Duration | undefined;
    /** The smallest share of planned requests that must be conclusive. */
    readonly minRate: number;
    /** How late a request may still be sent. A shorter stall of the prober leaves no gap in the measurement. */
    readonly maxStall: Duration;
}

/** What a target has used of the error budget. */
export type Spending = Pick<TargetReport, "name" | "workload" | "url" | "counted" | "failed" | "longestOutage">;

/** A message for each exceeded budget, with the measured and the allowed value. */
export function exceeded(targets: readonly Spending[], budget: Budget): string[] {
    const counted = targets.filter((target) => target.counted);
    const failed = counted.reduce((sum, target) => sum + target.failed, 0);
    const found: string[] = [];
    if (failed > budget.failed) {
        const named = counted.filter((target) => target.workload !== undefined && target.failed > 0);
        const where = named.map((target) => `${target.failed} to ${target.workload} at ${target.url}`).join(", ");
        found.push(`${failed} failed requests${where && ` (${where})`}; the error budget is ${budget.failed}`);
    }
    for (const { name, workload = name, longestOutage } of counted) {
        if (budget.outage === undefined || longestOutage <= budget.outage.milliseconds) continue;
        found.push(`outage of ${Math.round(longestOutage)} ms at ${workload}; the error budget is ${budget.outage}`);
    }
    return found;
}

/** Why the measurement is inconclusive; empty if it is valid. */
export function invalidReasons(run: Measurement, targets: readonly TargetReport[], budget: Budget): string[] {
    const counted = targets.filter((target) => target.counted);
    return [
        ...unmeasured(counted),
        ...tooFewConclusive(run, counted, budget),
        ...overInFlightLimit(run),
        ...longStall(run, budget),
    ];
}

/**
 * Targets without any result. The watch is excused if writes failed, because it may then have had no event to wait for.
 */
function unmeasured(targets: readonly TargetReport[]): string[] {
    const haveWritesFailed = targets.some(({ kind, failed }) => kind === "api-write" && failed > 0);
    return targets
        .filter(({ kind, ok, failed }) => ok + failed === 0 && !(kind === "api-watch" && haveWritesFailed))
        .map(({ name }) => `nothing was measured at ${name}; let the run last longer`);
}

const REMEDY = "run the prober where it gets enough CPU time";

function tooFewConclusive({ tally }: Measurement, targets: readonly TargetReport[], { minRate }: Budget): string[] {
    return targets
        .filter(({ planned, notJudged }) => planned > 0 && (planned - notJudged) / planned < minRate)
        .map(({ name, planned, notJudged }) => {
            const own = tally.of(name).localFailure;
            const remedy = own === undefined ? REMEDY : `fix the prober's machine (${own})`;
            return (
                `only ${planned - notJudged} of ${planned} planned requests to ${name} are conclusive; expected ` +
                `a share of at least ${minRate}: ${remedy}, or lower the rates`
            );
        });
}

function overInFlightLimit({ dispatch }: Measurement): string[] {
    const total = [...dispatch.values()].reduce((sum, target) => sum + target.crowded, 0);
    if (total === 0) return [];
    return [`${total} requests could not be sent: too many were in flight; lower the rates or raise --max-in-flight`];
}

/**
 * An outage can hide in a stall of the prober. An overloaded machine stalls it for two seconds now and then, so that is
 * tolerated; any outage longer than this is always detected.
 */
const MAX_STALL = Duration.seconds(3);

function longStall(run: Measurement, { maxStall }: Budget): string[] {
    const allowed = maxStall.milliseconds > MAX_STALL.milliseconds ? maxStall : MAX_STALL;
    const longest = run.stalls.reduce((most, { milliseconds }) => Math.max(most, milliseconds), 0);
    if (longest <= allowed.milliseconds) return [];
    const length = longest >= 1000 ? Duration.seconds(Math.round(longest / 1000)) : Duration.milliseconds(longest);
    return [
        `the prober itself stalled for ${length}, during which nothing was measured; expected at most ` +
            `${allowed}: ${REMEDY} and its machine is not suspended`,
    ];
}
