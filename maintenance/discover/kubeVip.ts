import pLimit from "p-limit";
import { type ClusterInventory, hasApiServer, inventoryNodes } from "../../model/inventory";
import type { Remote } from "../adapters/ssh/remote";
import { readKubeVip, servesEndpoint } from "../adapters/loadBalancers/kubeVip/processes";

const PARALLEL = 20;

/** Which addresses of kube-vip quorate can move; undefined if none. @throws RemoteError */
export async function discoverKubeVip(
    remote: Remote,
    inventory: ClusterInventory,
): Promise<ClusterInventory["kubeVip"]> {
    const found = await pLimit(PARALLEL).map(inventoryNodes(inventory), (host) => readKubeVip(remote, host));
    const movable = found.flat().filter(({ unsupported }) => unsupported === undefined);
    const controlPlane = movable.some(
        (each) => hasApiServer(inventory, each.host) && servesEndpoint(each, inventory.endpoint),
    );
    const services = movable.some(({ servesServices }) => servesServices);
    return controlPlane || services ? { controlPlane, services } : undefined;
}
