import { layoutOf } from "../../model/hostLayout";
import { type ClusterInventory, inventoryHosts } from "../../model/inventory";
import { distributionOf } from "../ports/distributions/distribution";
import type { ApiSession } from "./apiSession";
import { exchange } from "./httpExchange";

type Server = Pick<ApiSession, "host" | "port">;

/** The interval of the readiness check. It must be well below an API server's shutdown delay. */
export const READY_CHECK_MS = 1000;
const TIMEOUT_MS = 3000;

/**
 * The API servers that the prober may switch between. That is all of them if the kubeconfig names a single server only
 * because the installer sets up no shared endpoint, and otherwise none.
 */
export function serversToFollow(inventory: ClusterInventory, used: Server): Server[] {
    if (!distributionOf(inventory).defaultsToNodeProxies || used.host !== inventory.endpoint.address) return [];
    const servers = inventoryHosts(inventory, "control-plane").map((each) => ({
        host: each.address,
        port: layoutOf(each).apiPort,
    }));
    return servers.length > 1 && servers.some(({ host, port }) => host === used.host && port === used.port)
        ? servers
        : [];
}

/** Points the session at another server if its own is not ready, as the `kubernetes` Service does for new connections. */
export async function followReadyServer(session: ApiSession, servers: readonly Server[]): Promise<void> {
    const isReady = async (server: Server): Promise<boolean> =>
        (await exchange({ ...session, ...server, method: "GET", path: "/readyz" }, false, TIMEOUT_MS)).status === 200;
    if (servers.length === 0 || (await isReady(session))) return;
    const ready = await Promise.all(servers.map(isReady));
    Object.assign(session, servers[ready.indexOf(true)]);
}
