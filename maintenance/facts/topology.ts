import { layoutOf } from "../../model/hostLayout";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";

/** Port of a control plane's own API server: what the balancers dial, or that of its layout behind an external one. */
export function apiServerPort(inventory: ClusterInventory, controlPlane: string): number {
    const servers = inventory.loadBalancers
        .flatMap(({ backends }) => backends)
        .filter(({ purpose }) => purpose === "api");
    const dialed = servers.flatMap((backend) => backend.servers).find(({ name }) => name === controlPlane);
    return dialed?.port ?? layoutOf(inventory.hosts.find(({ name }) => name === controlPlane) ?? {}).apiPort;
}

/** The load balancers that accept API connections on their host's own address. */
export function directBalancers(inventory: ClusterInventory): readonly InventoryHost[] {
    const loadBalancers = inventory.loadBalancers.filter(
        (each) => each.kind !== "hand-written" || !each.bindsVirtualIp,
    );
    return inventory.hosts.filter(({ name }) => loadBalancers.some(({ host }) => host === name));
}

/** Port of the API frontend on one load balancer. */
export function apiFrontendPort(inventory: ClusterInventory, balancer: string): number {
    const described = inventory.loadBalancers.find(({ host }) => host === balancer);
    if (described?.kind === "hand-written") return inventory.endpoint.port;
    const api = described?.backends.find(({ purpose }) => purpose === "api")?.name;
    return described?.frontends.find(({ backend }) => backend === api)?.port ?? inventory.endpoint.port;
}
