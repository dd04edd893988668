import type { ClusterInventory } from "../../model/inventory";
import { sampleInventory } from "./sampleCluster";

/** The sample cluster with the workers w1 to wCOUNT. */
export function inventoryWithWorkers(count: number): ClusterInventory {
    const { hosts, ...inventory } = sampleInventory();
    const workers = hosts.slice(-1).flatMap((worker) =>
        Array.from({ length: count }, (_, index) => ({
            ...worker,
            name: `w${index + 1}`,
            address: `10.89.${1 + Math.floor(index / 200)}.${1 + (index % 200)}`,
        })),
    );
    return { ...inventory, hosts: [...hosts.filter(({ role }) => role !== "worker"), ...workers] };
}
