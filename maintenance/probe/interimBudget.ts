import { acceptedFailures } from "./acceptedDowntime";
import { type Budget, exceeded } from "./budget";
import type { DowntimeEvents } from "./maintenanceEvents";
import type { Measurement } from "./measurement";
import { spending } from "./targetSummary";

/** A run sends this signal to its prober, which responds on standard error with this prefix and what is exceeded. */
export const BUDGET_QUERY = { signal: "SIGUSR2", prefix: "quorate: exceeded so far:" } as const;

/** What is exceeded while a measurement continues. */
export function exceededSoFar(
    run: Pick<Measurement, "targets" | "tally" | "end"> & DowntimeEvents,
    budget: Budget,
): string[] {
    const isAccepted = acceptedFailures(run, run);
    const counted = run.targets.filter((target) => target.counted);
    return exceeded(
        counted.map((target) => spending(target, run, isAccepted)),
        budget,
    );
}
