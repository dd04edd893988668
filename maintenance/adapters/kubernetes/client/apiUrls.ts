import { layoutOf } from "../../../../model/hostLayout";
import { type ClusterInventory, inventoryHosts } from "../../../../model/inventory";
import type { ClusterAccess } from "./kubeconfig";

/** The API URLs for `openApiCaller`, the endpoint first. With SSH tunnels, only their local URLs. */
export function apiServers({ server, forwards }: ClusterAccess, inventory: ClusterInventory): string[] {
    if (forwards !== undefined) return [...forwards];
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    return [server, ...controlPlanes.map((host) => `https://${host.address}:${layoutOf(host).apiPort}`)];
}
