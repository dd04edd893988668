import type { Spending } from "./budget";
import type { Dispatch, Measurement } from "./measurement";
import { toTenth } from "./percentiles";
import type { TargetReport } from "./reportShape";
import type { Sample } from "./sample";
import type { Target } from "./target";

/** Totals of one target. */
export function summarise(
    target: Target,
    { planned, sessions }: Dispatch,
    run: Pick<Measurement, "tally" | "start" | "end">,
): TargetReport {
    const { name, kind, protocol = "HTTP/1.1", url, workload, connection, counted } = target;
    const { sent, ok, failed, retried, answers, latencies } = run.tally.of(name);
    const seconds = (run.end - run.start) / 1000;
    return {
        ...{ name, kind, protocol, ...(url !== undefined && { url }), connection, counted, planned },
        ...(workload !== undefined && { workload }),
        ...{ sent, ok, failed },
        notJudged: Math.max(0, planned - ok - failed),
        answers: [...answers]
            .map(([answer, count]) => ({ answer, count }))
            .toSorted((left, right) => right.count - left.count),
        retriedOnFreshConnection: retried,
        ...(sessions && { sessions }),
        longestOutage: spending(target, run, () => false).longestOutage,
        latency: latencies.percentiles(),
        achievedRate: seconds > 0 ? toTenth(sent / seconds) : 0,
    };
}

/** A target as the error budget sees it: accepted failures count as successes. */
export function spending(
    target: Target,
    { tally, end }: Pick<Measurement, "tally" | "end">,
    isAccepted: (sample: Sample) => boolean,
): Spending {
    const { failed, samples } = tally.of(target.name);
    const outcomes = (failed === 0 ? [] : samples)
        .filter(({ judged }) => judged)
        .map((sample) => (isAccepted(sample) ? { ...sample, ok: true } : sample));
    return {
        ...target,
        failed: outcomes.filter(({ ok }) => !ok).length,
        longestOutage: toTenth(longestOutage(outcomes, end)),
    };
}

/** The part of a sample that outages are computed from. */
export interface Outcome {
    readonly channel: number;
    readonly planned: number;
    readonly ok: boolean;
}

/**
 * The longest time, in milliseconds, from a failed request to the next successful one or to the end of the run, by
 * planned times. Each keep-alive connection is evaluated separately, because healthy ones would hide a broken one.
 */
export function longestOutage(outcomes: readonly Outcome[], runEnd: number): number {
    const channels = Map.groupBy(outcomes, ({ channel }) => channel);
    return Math.max(0, ...[...channels.values()].map((channel) => longestIn(channel, runEnd)));
}

function longestIn(outcomes: readonly Outcome[], runEnd: number): number {
    let longest = 0;
    let since: number | undefined;
    for (const { planned, ok } of outcomes.toSorted((left, right) => left.planned - right.planned)) {
        if (!ok) since ??= planned;
        else if (since !== undefined) {
            longest = Math.max(longest, planned - since);
            since = undefined;
        }
    }
    return since === undefined ? longest : Math.max(longest, runEnd - since);
}
