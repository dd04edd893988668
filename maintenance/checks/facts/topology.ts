import { layoutOf } from "../../../model/hostLayout";
import {
    type ClusterInventory,
    type InventoryHost,
    inventoryBalancers,
    inventoryMembers,
} from "../../../model/inventory";
import { traitsOf } from "../../adapters/loadBalancers/design";
import { isNode } from "../../../model/hosts";

/**
 * The port of a control plane's API server: the one in the load balancers' backend, or else that of the host's layout.
 */
export function apiServerPort(inventory: ClusterInventory, controlPlane: string): number {
    const servers = inventory.loadBalancers
        .flatMap(({ backends }) => backends)
        .filter(({ purpose }) => purpose === "api");
    const dialed = servers.flatMap((backend) => backend.servers).find(({ name }) => name === controlPlane);
    return dialed?.port ?? layoutOf(inventory.hosts.find(({ name }) => name === controlPlane) ?? {}).apiPort;
}

/** The load balancers that accept API connections on their host's own address. */
export function directBalancers(inventory: ClusterInventory): readonly InventoryHost[] {
    const loadBalancers = inventory.loadBalancers.filter((each) => traitsOf(each).isDirect);
    return inventoryBalancers({ ...inventory, loadBalancers });
}

/**
 * Hosts that have certificates of the cluster: nodes, etcd members, and load balancers that terminate TLS. In the order
 * of the configuration.
 */
export function certifiedHosts(
    inventory: Pick<ClusterInventory, "hosts" | "etcd" | "loadBalancers">,
): readonly InventoryHost[] {
    const members = inventoryMembers(inventory);
    const terminatesTls = ({ name }: InventoryHost) =>
        inventory.loadBalancers.some((each) => each.host === name && traitsOf(each).terminatesTls);
    return inventory.hosts.filter((host) => isNode(host) || members.includes(host) || terminatesTls(host));
}

/** Port of the API frontend on one load balancer; the endpoint's if it has several. */
export function apiFrontendPort({ loadBalancers, endpoint }: ClusterInventory, balancer: string): number {
    const { backends = [], frontends = [] } = loadBalancers.find(({ host }) => host === balancer) ?? {};
    if (frontends.some(({ port }) => port === endpoint.port)) return endpoint.port;
    const api = backends.find(({ purpose }) => purpose === "api")?.name;
    return frontends.find(({ backend }) => backend === api)?.port ?? endpoint.port;
}
