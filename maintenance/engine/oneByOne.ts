import type { InventoryHost } from "../../model/inventory";
import { onlyOwner } from "../cluster/address";
import type { TakeOutFacts } from "../facts/takeOut/takeOutFacts";
import { withLast, type PlanStep } from "./plan";

/** A step for each host of a role; etcd's leader and the owner of the address last, so that each of them moves once (TRAPS 3). */
export function oneByOne(
    hosts: readonly InventoryHost[],
    role: InventoryHost["role"],
    { etcd, addressOwners }: Pick<TakeOutFacts, "etcd" | "addressOwners">,
): PlanStep[] {
    const names = hosts.filter((host) => host.role === role).map(({ name }) => name);
    const leader = typeof etcd === "string" ? undefined : etcd.leader;
    return withLast(withLast(names, onlyOwner(addressOwners)), leader).map((name) => ({ role, hosts: [name] }));
}
