import { isNode } from "../../model/hosts";
import { balancerUnits, type ClusterInventory, type InventoryHost } from "../../model/inventory";
import { loadScript } from "../hostScript";
import { LOCAL_BALANCER_UNIT } from "../localBalancer/localBalancerUnit";
import { maintenanceScript } from "../maintenanceScript";
import { UPGRADE_LOCK } from "../release/releaseScripts";
import { PACKAGE_MANAGER } from "./packageState";

/** Which updates of the operating system are installed. */
export const PACKAGE_SCOPES = ["security", "all"] as const;
export type PackageScope = (typeof PACKAGE_SCOPES)[number];

/** Prints the process that holds a lock of apt or dpkg; nothing if none does. */
export const SHOW_LOCK_HOLDER = maintenanceScript("package-lock", {}, loadScript(__dirname, "lockHolder.sh"));

/**
 * `list` refreshes the package lists and prints one name a line, and lines of `warning TEXT`. `hold` restores quorate's holds after an
 * interrupted `install`.
 */
export function packageScript(
    verb: "list" | "install" | "hold",
    scope: PackageScope,
    inventory: ClusterInventory,
    host: InventoryHost,
): string {
    // Each of these units has the name of its package.
    const balancing = balancerUnits(inventory.loadBalancers.find((balancer) => balancer.host === host.name));
    const hasLocalBalancer = isNode(host) && inventory.endpoint.localBalancerPort !== undefined;
    const settings = {
        verb,
        scope,
        held: [...new Set([...balancing, ...(hasLocalBalancer ? ["haproxy"] : [])])],
        units: [...balancing, ...(hasLocalBalancer ? [LOCAL_BALANCER_UNIT] : [])],
    };
    return maintenanceScript("packages", settings, UPGRADE_LOCK, PACKAGE_MANAGER, loadScript(__dirname, "packages.sh"));
}
