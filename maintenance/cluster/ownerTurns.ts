import pLimit, { type LimitFunction } from "p-limit";
import type { EvictablePod, Workload } from "./pods";

/**
 * Whose turn it is to lose a pod: shared by hosts that go together, so that no owner loses one on each of them at once.
 * Turns of different owners go side by side, those of one owner in the order in which they were asked for.
 */
export class OwnerTurns {
    private readonly queues = new Map<string, LimitFunction>();
    /** By owner, the uids of pods that are on their way out, or were. */
    private readonly leaving = new Map<string, Set<string>>();

    /** Does the work when no other pod of the same owner has its turn. */
    take<T>(pod: EvictablePod, work: () => Promise<T>): Promise<T> {
        const owner = ownerKey(pod);
        const queue = this.queues.get(owner) ?? pLimit(1);
        this.queues.set(owner, queue);
        return queue(work);
    }

    /** Notes that a pod was evicted, or is ending anyway. */
    noteLeaving(pod: EvictablePod): void {
        const owner = ownerKey(pod);
        this.leaving.set(owner, (this.leaving.get(owner) ?? new Set<string>()).add(pod.uid));
    }

    /** Uids of the pods of the same owner that were noted so. */
    leftBefore(pod: EvictablePod): ReadonlySet<string> {
        return this.leaving.get(ownerKey(pod)) ?? new Set();
    }
}

/** The same for pods of one owner. Bare pods have nothing in common. */
export function ownerKey({ namespace, owner, uid = "" }: Workload & { readonly uid?: string }): string {
    return owner === "" ? uid : `${namespace}/${owner}`;
}
