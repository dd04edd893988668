import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import type { ClusterAccess } from "./kubeconfig";

/** URLs of the cluster's API, the endpoint first, for `openApiCaller`; only the forwarded ones where there are such. */
export function apiServers({ server, forwards }: ClusterAccess, inventory: ClusterInventory): string[] {
    if (forwards !== undefined) return [...forwards];
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    return [server, ...controlPlanes.map((host) => `https://${host.address}:${layoutOf(host).apiPort}`)];
}
