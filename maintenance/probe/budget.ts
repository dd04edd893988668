import { Duration } from "../../model/duration";
import { OWN_TROUBLE } from "./failureClass";
import type { Measurement } from "./measurement";
import type { TargetReport } from "./reportShape";

/** What a run may cost its users, and how well it must have measured to say so. */
export interface Budget {
    /** Failed requests, all counted targets together. */
    readonly failed: number;
    readonly outage: Duration | undefined;
    /** Smallest share of the planned requests that must have told something about the cluster. */
    readonly minRate: number;
    /** How far behind its plan a request was still sent: within it, a standstill of the prober left nothing unmeasured. */
    readonly maxStall: Duration;
}

/** Exceeded budgets, each with what was found and what was allowed. */
export function exceeded(targets: readonly TargetReport[], budget: Budget): string[] {
    const counted = targets.filter((target) => target.counted);
    const failed = counted.reduce((sum, target) => sum + target.failed, 0);
    const found: string[] = [];
    if (failed > budget.failed) found.push(`${failed} failed requests; the error budget is ${budget.failed}`);
    for (const { name, longestOutage } of counted) {
        if (budget.outage === undefined || longestOutage <= budget.outage.milliseconds) continue;
        found.push(`outage of ${Math.round(longestOutage)} ms at ${name}; the error budget is ${budget.outage}`);
    }
    return found;
}

/** Reasons why a run proves nothing: too little of it tells about the cluster. */
export function invalidReasons(run: Measurement, targets: readonly TargetReport[], budget: Budget): string[] {
    const counted = targets.filter((target) => target.counted);
    return [...unmeasured(counted), ...tooLittle(run, counted, budget), ...crowded(run), ...tooLong(run, budget)];
}

/** Where writes failed, none may have been acknowledged: then the watch had no event to wait for, and that is the cluster's doing. */
function unmeasured(targets: readonly TargetReport[]): string[] {
    const haveWritesFailed = targets.some(({ kind, failed }) => kind === "api-write" && failed > 0);
    return targets
        .filter(({ kind, ok, failed }) => ok + failed === 0 && !(kind === "api-watch" && haveWritesFailed))
        .map(({ name }) => `nothing was measured at ${name}; let the run last longer`);
}

const REMEDY = "run the prober where it gets enough CPU time";

function tooLittle({ samples }: Measurement, targets: readonly TargetReport[], { minRate }: Budget): string[] {
    return targets
        .filter(({ planned, notJudged }) => planned > 0 && (planned - notJudged) / planned < minRate)
        .map(({ name, planned, notJudged }) => {
            const own = samples.find(
                ({ target, error }) => target === name && OWN_TROUBLE.some((one) => one === error),
            );
            const remedy = own === undefined ? REMEDY : `fix the prober's machine (${own.detail})`;
            return (
                `only ${planned - notJudged} of ${planned} planned requests to ${name} are conclusive; expected ` +
                `a share of at least ${minRate}: ${remedy}, or lower the rates`
            );
        });
}

function crowded({ dispatch }: Measurement): string[] {
    const total = [...dispatch.values()].reduce((sum, target) => sum + target.crowded, 0);
    if (total === 0) return [];
    return [`${total} requests could not be sent: too many were in flight; lower the rates or raise --max-in-flight`];
}

/**
 * An outage may hide in a standstill of the prober. A starved machine makes it stand still for two seconds now and then;
 * what breaks for longer than this is always seen.
 */
const LONGEST_STANDSTILL = Duration.seconds(3);

function tooLong(run: Measurement, { maxStall }: Budget): string[] {
    const allowed = maxStall.milliseconds > LONGEST_STANDSTILL.milliseconds ? maxStall : LONGEST_STANDSTILL;
    const longest = Math.max(0, ...run.stalls.map(({ milliseconds }) => milliseconds));
    if (longest <= allowed.milliseconds) return [];
    const length = longest >= 1000 ? Duration.seconds(Math.round(longest / 1000)) : Duration.milliseconds(longest);
    return [
        `the prober itself stalled for ${length}, during which nothing was measured; expected at most ` +
            `${allowed}: ${REMEDY} and its machine is not suspended`,
    ];
}
