import { acceptedFailures } from "./acceptedDowntime";
import type { DowntimeEvents } from "./maintenanceEvents";
import type { Measurement } from "./measurement";

/** Once a second, a run's prober writes this prefix and its {@link RequestCounts}, as JSON, to standard error. */
export const COUNTS_REPORT = { prefix: "quorate: counts so far:", everyMilliseconds: 1000 } as const;

/** Conclusive requests of a measurement in progress, over all targets that the error budget covers. */
export interface RequestCounts {
    readonly requests: number;
    readonly failed: number;
    /** Of `failed`: during accepted downtime or an announced outage. */
    readonly accepted: number;
    /** `--budget-failed` */
    readonly allowed: number;
}

/**
 * Returns a function that counts the requests so far.
 * @param readEvents called only when there are new failures
 */
export function requestCounter(
    run: Pick<Measurement, "targets" | "tally">,
    allowed: number,
    readEvents: () => DowntimeEvents,
): () => RequestCounts {
    const counted = run.targets.filter((target) => target.counted).map(({ name }) => run.tally.of(name));
    let known = { failed: 0, accepted: 0 };
    return () => {
        const failed = counted.reduce((sum, own) => sum + own.failed, 0);
        if (failed > known.failed) {
            const isAccepted = acceptedFailures(run, readEvents());
            known = { failed, accepted: counted.flatMap(({ samples }) => samples.filter(isAccepted)).length };
        }
        return { requests: counted.reduce((sum, own) => sum + own.ok, failed), ...known, allowed };
    };
}
