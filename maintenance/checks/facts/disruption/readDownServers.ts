import { type BalancerView, isAmong, type ServerName, unusedServers } from "../../../ports/balancers";
import type { ClusterPorts } from "../../../ports/clusterPorts";
import { hasNoPod } from "../../../ports/services";

/**
 * The ingress servers that are down, except those that only wait for a pod that can move there. Servers without a
 * health check are probed.
 */
export async function readDownServers(balancers: readonly BalancerView[], ports: ClusterPorts): Promise<ServerName[]> {
    const servers = balancers.flatMap((view) => view.servers);
    const isUnchecked = servers.length === 0 || servers.some(({ up, lastCheck }) => up && lastCheck === "");
    const unused = unusedServers(servers);
    const known = [...unused, ...servers.filter(({ lastCheck }) => lastCheck !== "")];
    const closed = balancers.length > 0 && isUnchecked ? await ports.hosts.closedIngress() : [];
    const down = [...unused, ...closed.filter((server) => !isAmong(known, server))];
    const movable = down.length === 0 ? [] : await ports.services.movableIngress();
    return down.filter((server) => !hasNoPod(movable, server));
}
