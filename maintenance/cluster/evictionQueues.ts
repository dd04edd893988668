import pLimit, { type LimitFunction } from "p-limit";
import type { EvictablePod, Workload } from "./pods";

/**
 * A queue of evictions for each pod owner. Hosts that drain in parallel share it, so that a workload does not lose a
 * pod on each of them at once. Different owners proceed in parallel; each owner's evictions run in request order.
 */
export class EvictionQueues {
    private readonly queues = new Map<string, LimitFunction>();
    /** By owner, the UIDs of pods that are terminating or already gone. */
    private readonly leaving = new Map<string, Set<string>>();

    /** Runs `work` after the earlier work for the same owner has finished. */
    take<T>(pod: EvictablePod, work: () => Promise<T>): Promise<T> {
        const owner = ownerKey(pod);
        const queue = this.queues.get(owner) ?? pLimit(1);
        this.queues.set(owner, queue);
        return queue(work);
    }

    /** Records that a pod was evicted, or is terminating for another reason. */
    noteLeaving(pod: EvictablePod): void {
        const owner = ownerKey(pod);
        this.leaving.set(owner, (this.leaving.get(owner) ?? new Set<string>()).add(pod.uid));
    }

    /** The UIDs that {@link noteLeaving} has recorded for this pod's owner. */
    leftBefore(pod: EvictablePod): ReadonlySet<string> {
        return this.leaving.get(ownerKey(pod)) ?? new Set();
    }
}

/** A key that is equal for pods of the same owner. Each bare pod has its own key. */
export function ownerKey({ namespace, owner, uid = "" }: Workload & { readonly uid?: string }): string {
    return owner === "" ? uid : `${namespace}/${owner}`;
}
