import { acceptedFailures } from "./acceptedDowntime";
import { type Budget, exceeded } from "./budget";
import type { DowntimeEvents } from "./maintenanceEvents";
import type { Measurement } from "./measurement";
import { summarise } from "./targetSummary";

/** A run sends this signal to its prober, which responds on standard error with this prefix and what is exceeded. */
export const BUDGET_QUERY = { signal: "SIGUSR2", prefix: "quorate: exceeded so far:" } as const;

/** What is exceeded while a measurement continues. Summarizes only targets with failures, so that the prober does not stall. */
export function exceededSoFar(
    { targets, samples, phases, outages = [], end }: Pick<Measurement, "targets" | "samples" | "end"> & DowntimeEvents,
    budget: Budget,
): string[] {
    const isAccepted = acceptedFailures({ targets, samples }, { phases, outages });
    const failing = new Set(
        samples.filter((each) => each.judged && !each.ok && !isAccepted(each)).map(({ target }) => target),
    );
    const summaries = targets
        .filter(({ name, counted }) => counted && failing.has(name))
        .map((target) => {
            const own = samples
                .filter((each) => each.target === target.name)
                .map((each) => (isAccepted(each) ? { ...each, ok: true } : each));
            return summarise(
                target,
                own,
                { planned: own.length, crowded: 0, missed: 0 },
                { start: own[0]?.planned ?? end, end },
            );
        });
    return exceeded(summaries, budget);
}
