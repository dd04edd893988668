import { Duration } from "../../../model/duration";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { SHOW_API_ROUTE } from "../../../steps/apiServer/watchedStopScript";
import { execOk, type Remote } from "../ssh/remote";

/** How nodes reach the API: through a proxy or API server on each, through a name of several control planes, or through the endpoint. */
export type ApiRoute = "node-local" | "round-robin" | "endpoint";

/** How many nodes are queried. They are all set up alike, but one may be unreachable. */
const SAMPLE = 3;
const QUERY = { timeout: Duration.seconds(15), what: "reading its kubelet's API server" };

/**
 * Finds out how nodes reach the API. They are queried only if the endpoint is a control plane's own address. The result
 * is `endpoint` unless all nodes that respond bypass it.
 */
export async function readApiRoute(remote: Remote, inventory: ClusterInventory): Promise<ApiRoute> {
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    const others = controlPlanes.filter(({ address }) => address !== inventory.endpoint.address);
    if (others.length === controlPlanes.length) return "endpoint";
    if (inventory.endpoint.localBalancerPort !== undefined) return "node-local";
    const routeOf = async (node: InventoryHost): Promise<ApiRoute> => {
        const used = (await execOk(remote, node, SHOW_API_ROUTE, QUERY)).trim().split("\n");
        if (used.every((address) => address === node.address || /^(127\.|::1$)/.test(address))) return "node-local";
        return controlPlanes.filter(({ address }) => used.includes(address)).length > 1 ? "round-robin" : "endpoint";
    };
    // A control plane's kubelet often uses its own API server, which says nothing about workers.
    const workers = inventoryHosts(inventory, "worker");
    const results = await Promise.allSettled((workers.length > 0 ? workers : others).slice(0, SAMPLE).map(routeOf));
    const routes = results.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
    return routes.includes("endpoint") ? "endpoint" : (routes[0] ?? "endpoint");
}
