import type { HostConfig } from "../../model/clusterConfig";
import { isNode } from "../../model/hosts";
import { WATCHDOG_UNIT } from "../etcd/watchdogScript";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { FIREWALL_RULES_FILE, FIREWALL_TABLE } from "../packetFilter/packetFilter";

/** Prints the hostname, and the states of units, the packet filter, the etcd watchdog and the manifests; see showServices.sh. */
export function showServicesScript(units: readonly string[], host: Pick<HostConfig, "role">): string {
    const settings = {
        units,
        is_node: isNode(host),
        is_control_plane: host.role === "control-plane",
        watchdog: WATCHDOG_UNIT,
        firewall_rules: FIREWALL_RULES_FILE,
        firewall_table: FIREWALL_TABLE,
    };
    return maintenanceScript("show-services", settings, loadScript(__dirname, "showServices.sh"));
}
