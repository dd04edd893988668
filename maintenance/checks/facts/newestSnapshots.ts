import { inventoryHosts } from "../../../model/inventory";
import { valueOf } from "./queryResult";
import type { Observation } from "./clusterFacts";

/** The newest snapshot in one location. `takenAt` is null if it has none. */
export interface NewestSnapshot {
    /** A store, or the control plane that keeps it on its own disk. */
    readonly place: string;
    readonly takenAt: Date | null;
}

/** One entry for each location that a control plane has reported on; none without a snapshot policy. */
export function newestSnapshots({ inventory, facts }: Observation): NewestSnapshot[] {
    if (inventory.snapshotPolicy === null) return [];
    const { stores } = inventory.snapshotPolicy;
    const statuses = inventoryHosts(inventory, "control-plane").flatMap(({ name }) => {
        const status = valueOf(facts.snapshots[name]);
        return status === undefined ? [] : [{ name, newest: status.newest }];
    });
    if (stores.length === 0) {
        return statuses.flatMap(({ name, newest }) =>
            Object.values(newest).map((takenAt) => ({ place: name, takenAt })),
        );
    }
    return stores.flatMap((place) => {
        const [first, ...others] = statuses.flatMap(({ newest }) => newest[place] ?? (place in newest ? [null] : []));
        if (first === undefined) return [];
        return [{ place, takenAt: others.reduce(later, first) }];
    });
}

function later(one: Date | null, other: Date | null): Date | null {
    if (one === null || other === null) return one ?? other;
    return one.getTime() > other.getTime() ? one : other;
}
