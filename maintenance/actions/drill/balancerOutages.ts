import type { ClusterInventory, InventoryLoadBalancer } from "../../../model/inventory";
import { canReplace } from "../../checks/disruption/drainedPeers";
import { unitOf } from "../../adapters/loadBalancers/design";
import type { Drill } from "./drills";

/** Whether a drill stops the load balancer on its host, if there is one. */
export function stopsBalancer({ target, fault }: Drill): boolean {
    return target === "vip-owner" || fault.kind === "isolate" || fault.kind === "reset";
}

/**
 * Why clients would have no load balancer while those on these hosts are stopped. If none stays at all, the check
 * `virtual-address` reports that.
 */
export function balancerOutages({ loadBalancers }: ClusterInventory, stopped: readonly string[]): string[] {
    const staying = loadBalancers.filter(({ host }) => !stopped.includes(host));
    if (staying.length === 0) return [];
    return loadBalancers
        .filter((own) => stopped.includes(own.host) && !staying.some((other) => servesClientsOf(own, other)))
        .map(
            ({ host }) =>
                `${host}: no other load balancer has all its backends and can take over its clients: give another one the same setup, and update the cluster file with \`quorate discover --save FILE\``,
        );
}

/** Backends and units may have other names there. */
function servesClientsOf(own: InventoryLoadBalancer, other: InventoryLoadBalancer): boolean {
    if (canReplace(other, own)) return true;
    const [needed, offered] = [listeners(own), listeners(other)];
    const takesVip = unitOf(own, "keepalived") === undefined || unitOf(other, "keepalived") !== undefined;
    return takesVip && needed.length > 0 && needed.every((listener) => offered.includes(listener));
}

/** The purpose and port of each backend, or its name if it has no port of its own. */
function listeners({ backends, frontends }: InventoryLoadBalancer): string[] {
    return backends.flatMap(({ name, purpose }) => {
        const ports = frontends.filter(({ backend }) => backend === name).map(({ port }) => `${purpose}:${port}`);
        return ports.length > 0 ? ports : [name];
    });
}
