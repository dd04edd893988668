import { ConfigError } from "../../model/configError";
import { type ClusterInventory, inService, inventoryHosts } from "../../model/inventory";
import { markDrained } from "../cluster/drains";
import { knownDrains } from "../rolling/drained";
import type { Tolerance } from "../rolling/outOfService";
import { refuseUnknownHosts } from "../rolling/rolling";
import type { MaintenanceCluster } from "../engine/session";

/** The options that select hosts. */
export interface HostSelection extends Tolerance {
    readonly host: readonly string[];
    readonly pool?: readonly string[];
}

/**
 * The options with `host` narrowed to the workers of `--pool` that are in service.
 * @throws ConfigError for an unknown host or pool, and if no host is left: an empty `host` would mean all hosts
 */
export function withPoolHosts<T extends HostSelection>(options: T, inventory: ClusterInventory): T {
    const { host: hosts, pool: pools = [], outOfService } = options;
    if (pools.length === 0) return options;
    const serving = inService(inventory, outOfService);
    refuseUnknownHosts(hosts, serving);
    const workers = inventoryHosts(serving, "worker").map(({ name, pool = "default" }) => ({ name, pool }));
    const known = [...new Set(workers.map(({ pool }) => pool))];
    const remedy = known.length === 0 ? "omit --pool" : `write one of ${known.join(", ")}`;
    const problems = pools
        .filter((pool) => !known.includes(pool))
        .map((pool) => ({ path: `--pool ${pool}`, message: `is not a pool with a worker in service; ${remedy}` }));
    if (problems.length > 0) throw new ConfigError("command line", problems);
    const host = workers
        .filter(({ name, pool }) => pools.includes(pool) && (hosts.length === 0 || hosts.includes(name)))
        .map(({ name }) => name);
    if (host.length > 0) return { ...options, host };
    const message = `selects no host, because none of ${hosts.join(", ")} is in ${pools.join(" or ")}; omit the hosts or --pool`;
    throw new ConfigError("command line", [{ path: "--pool", message }]);
}

/** The same, also without drained workers. */
export async function resolvePools<T extends HostSelection>(options: T, cluster: MaintenanceCluster): Promise<T> {
    if (!options.pool?.length) return options;
    return withPoolHosts(options, markDrained(cluster.inventory, await knownDrains(cluster)));
}
