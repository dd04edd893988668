import { type ClusterInventory, inventoryHosts } from "../../model/inventory";

/** The value of `--max-parallel-workers`: a number of workers, or a percentage of those in service. */
export type BatchLimit = number | `${number}%`;

/** The same share as in Kubespray. */
export const DEFAULT_BATCH_LIMIT: BatchLimit = "20%";

/** Bounds the SSH connections, image pulls and boots of one batch in a large cluster. A number may exceed it. */
export const MAX_FOR_PERCENTAGE = 25;

/** The most workers in one batch. A percentage is rounded down, to at least one. */
export function batchSize(limit: BatchLimit, inventory: ClusterInventory): number {
    if (typeof limit === "number") return limit;
    const share = Math.floor((Number.parseInt(limit) * inventoryHosts(inventory, "worker").length) / 100);
    return Math.min(Math.max(1, share), MAX_FOR_PERCENTAGE);
}
