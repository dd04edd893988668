import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { errorLine } from "../../base/errors";

/** Looks up a host of the inventory by name. @throws Error if there is none */
export function inventoryHost({ hosts }: ClusterInventory, name: string): InventoryHost {
    const found = hosts.find((host) => host.name === name);
    if (found !== undefined) return found;
    throw new Error(`no host ${name} in the inventory; expected one of ${hosts.map((host) => host.name).join(", ")}`);
}

/** Reads from all control planes at once, and returns the first result. @throws Error with every host's error */
export function fromAnyControlPlane<T>(
    inventory: ClusterInventory,
    read: (host: InventoryHost) => Promise<T>,
): Promise<T> {
    return Promise.any(inventoryHosts(inventory, "control-plane").map(read)).catch((error: unknown) => {
        throw new Error(`${errorLine(error)}; expected a control plane to respond over SSH`);
    });
}
