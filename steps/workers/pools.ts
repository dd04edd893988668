import { type ClusterConfig, type HostConfig, type PoolConfig, hostsWithRole } from "../../model/clusterConfig";
import { isInService } from "../../model/hosts";

const DEFAULT_POOL: PoolConfig = { name: "default", labels: {}, taints: [] };

/** A worker's pool. The default is `default`, which need not be declared. */
export function poolOf(config: ClusterConfig, host: HostConfig): PoolConfig {
    const name = host.pool ?? DEFAULT_POOL.name;
    return config.pools.find((pool) => pool.name === name) ?? DEFAULT_POOL;
}

/** Every pool that has workers in service, with those workers, in the order of their first mention. */
export function populatedPools(config: ClusterConfig): readonly { pool: PoolConfig; hosts: readonly HostConfig[] }[] {
    const workers = hostsWithRole(config, "worker").filter(isInService);
    return [...Map.groupBy(workers, (host) => poolOf(config, host))].map(([pool, hosts]) => ({ pool, hosts }));
}
