import { acceptedFailures } from "./acceptedDowntime";
import type { DowntimeEvents } from "./maintenanceEvents";
import type { Sample } from "./sample";
import type { Target } from "./target";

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
 * Returns a function that counts a growing list of samples. It reads each sample once, so that a long run does not stall the prober.
 * @param readEvents called only when there are new failures
 */
export function requestCounter(
    { targets, samples }: { readonly targets: readonly Target[]; readonly samples: readonly Sample[] },
    allowed: number,
    readEvents: () => DowntimeEvents,
): () => RequestCounts {
    const counted = new Set(targets.filter((target) => target.counted).map(({ name }) => name));
    let [read, requests, failed, accepted] = [0, 0, 0, 0];
    return () => {
        const added = samples.slice(read).filter(({ target, judged }) => judged && counted.has(target));
        const failures = added.filter(({ ok }) => !ok);
        read = samples.length;
        requests += added.length;
        failed += failures.length;
        if (failures.length > 0)
            accepted += failures.filter(acceptedFailures({ targets, samples }, readEvents())).length;
        return { requests, failed, accepted, allowed };
    };
}
