import { type ClusterInventory, inService } from "../../model/inventory";
import type { Io } from "../base/io";

/** The inventory without the workers that are out of service, after a warning for each. */
export function skipOutOfService(inventory: ClusterInventory, io: Io): ClusterInventory {
    for (const name of inventory.outOfService ?? [])
        io.stderr.write(`quorate: warning: ${name} is out of service; skipped\n`);
    return inService(inventory);
}
