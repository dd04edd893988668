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
        if (!statuses.some(({ newest }) => place in newest)) return [];
        const times = statuses.flatMap(({ newest }) => newest[place] ?? []);
        return [{ place, takenAt: times.sort((a, b) => b.getTime() - a.getTime())[0] ?? null }];
    });
}
