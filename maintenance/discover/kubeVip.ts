import pLimit from "p-limit";
import type { ClusterFileInput } from "../../model/clusterFile";
import { type ClusterInventory, hasApiServer, inventoryNodes } from "../../model/inventory";
import type { Remote } from "../adapters/ssh/remote";
import { readKubeVip, servesEndpoint } from "../adapters/loadBalancers/kubeVip/processes";
import { withoutDefaults } from "./clusterFileText";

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

/** The file with this `balancers.kubeVip` in place of any previous one. */
export function withKubeVip(file: ClusterFileInput, kubeVip: ClusterInventory["kubeVip"]): ClusterFileInput {
    return { ...file, balancers: withoutDefaults({ ...file.balancers, kubeVip }, {}) };
}
