import pLimit, { type LimitFunction } from "p-limit";
import type { EvictablePod, Workload } from "../../ports/pods";
import { ownerKey } from "../objects/podOwners";

/**
 * A queue of evictions for each pod owner. Hosts that drain in parallel share it, so that a workload's limit holds for
 * all of them together. Different owners proceed in parallel; each owner's evictions start in request order.
 */
export class EvictionQueues {
    private readonly queues = new Map<string, LimitFunction>();
    private readonly overlapping = new Map<string, Set<Promise<void>>>();
    /** By owner, the UIDs of pods that are terminating or already gone. */
    private readonly leaving = new Map<string, Set<string>>();

    /**
     * Runs `work` after the earlier work for the same owner has finished, or has called `overlap`. It is in flight from
     * that call until it finishes.
     */
    take<T>(pod: EvictablePod, work: (overlap: () => void) => Promise<T>): Promise<T> {
        const owner = ownerKey(pod);
        const queue = this.queues.getOrInsertComputed(owner, () => pLimit(1));
        const inFlight = this.overlapping.getOrInsert(owner, new Set());
        return new Promise((resolve, reject) => {
            const start = (next: () => void): void => {
                const overlap = (): void => {
                    inFlight.add(finished);
                    next();
                };
                const finished: Promise<void> = Promise.resolve(overlap)
                    .then(work)
                    .then(resolve, reject)
                    .then(() => {
                        inFlight.delete(finished);
                        next();
                    });
            };
            void queue(() => new Promise<void>(start));
        });
    }

    /** The overlapping work for this pod's owner that has not finished. These promises never reject. */
    inFlight(pod: EvictablePod): readonly Promise<void>[] {
        return [...(this.overlapping.get(ownerKey(pod)) ?? [])];
    }

    /** Records that a pod was evicted, or is terminating for another reason. */
    noteLeaving(pod: EvictablePod): void {
        this.leaving.getOrInsert(ownerKey(pod), new Set()).add(pod.uid);
    }

    /** The UIDs that {@link noteLeaving} has recorded for this pod's owner. */
    leftBefore(pod: Workload): ReadonlySet<string> {
        return this.leaving.get(ownerKey(pod)) ?? new Set();
    }
}
