import { WATCHDOG_UNIT } from "../etcd/watchdogScript";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** Prints the hostname, the states of units and, on a control plane, of the etcd watchdog and the manifests; see showServices.sh. */
export function showServicesScript(units: readonly string[], isControlPlane: boolean): string {
    const settings = { units, is_control_plane: isControlPlane, watchdog: WATCHDOG_UNIT };
    return maintenanceScript("show-services", settings, loadScript(__dirname, "showServices.sh"));
}
