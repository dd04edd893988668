import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { HostReadings } from "../../ports/hosts";
import { hostQueries, valueOf } from "./queryResult";

/** Whether each host requires a reboot. A host that does not respond within the timeout is left out. */
export async function requiredReboots(
    inventory: ClusterInventory,
    hosts: HostReadings,
    timeout: Duration,
): Promise<Record<string, boolean>> {
    const query = hostQueries(inventory, timeout);
    const entries = inventory.hosts.map(async (host) => {
        const isRequired = valueOf(await query(host, () => hosts.rebootRequired(host.name)));
        return isRequired === undefined ? [] : [[host.name, isRequired] as const];
    });
    return Object.fromEntries((await Promise.all(entries)).flat());
}
