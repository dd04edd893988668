import type { ClusterInventory } from "../../model/inventory";
import { dutiesOf } from "../cluster/drains";

/**
 * The hosts that a timer can maintain while a control plane, an etcd member or a load balancer is drained.
 * @param inventory without the hosts that are out of service
 * @param named empty means all
 * @returns undefined if that is all of them, or none
 */
export function affordableHosts(inventory: ClusterInventory, named: readonly string[]): string[] | undefined {
    const short = (inventory.drained ?? []).flatMap(({ duties }) => duties);
    const selected = named.length > 0 ? named : inventory.hosts.map(({ name }) => name);
    const hosts = selected.filter((host) => !dutiesOf(inventory, host).some((duty) => short.includes(duty)));
    return hosts.length > 0 && hosts.length < selected.length ? hosts : undefined;
}
