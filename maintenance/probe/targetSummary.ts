import type { Dispatch } from "./measurement";
import { longestOutage } from "./outage";
import { percentiles, toTenth } from "./percentiles";
import type { TargetReport } from "./reportShape";
import { latencyOf, type Sample } from "./sample";
import type { Target } from "./target";

/** Totals of one target. @param run its start and end in milliseconds */
export function summarise(
    target: Target,
    samples: readonly Sample[],
    { planned, sessions }: Dispatch,
    run: { readonly start: number; readonly end: number },
): TargetReport {
    const { name, kind, protocol = "HTTP/1.1", url, workload, connection, counted } = target;
    const judged = samples.filter((sample) => sample.judged);
    const ok = judged.filter((sample) => sample.ok).length;
    const seconds = (run.end - run.start) / 1000;
    return {
        ...{ name, kind, protocol, ...(url !== undefined && { url }), connection, counted, planned },
        ...(workload !== undefined && { workload }),
        sent: samples.length,
        ok,
        failed: judged.length - ok,
        notJudged: Math.max(0, planned - judged.length),
        answers: answersOf(judged),
        retriedOnFreshConnection: samples.filter((sample) => sample.retriedOnFreshConnection).length,
        ...(sessions && { sessions }),
        longestOutage: toTenth(longestOutage(judged, run.end)),
        latency: percentiles(judged.map(latencyOf)),
        achievedRate: seconds > 0 ? toTenth(samples.length / seconds) : 0,
    };
}

/** Counts the samples by status code, or by failure class if they have none. Most frequent first. */
function answersOf(samples: readonly Sample[]): TargetReport["answers"] {
    const counts = new Map<string, number>();
    for (const { error, status, fellBack } of samples) {
        const outcome = error === null || error === "status" ? String(status ?? "seen") : error;
        const answer = fellBack ? `${outcome} over HTTP/1.1` : outcome;
        counts.set(answer, (counts.get(answer) ?? 0) + 1);
    }
    return [...counts]
        .map(([answer, count]) => ({ answer, count }))
        .toSorted((left, right) => right.count - left.count);
}
