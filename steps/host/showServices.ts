import { WATCHDOG_UNIT } from "../etcd/watchdogScript";
import { loadScript } from "../hostScript";
import { maintenanceScript, OWN_SERVERS } from "../maintenanceScript";
import { MANIFEST_COPIES } from "../manifests/manifestScripts";

const TEXTS = [MANIFEST_COPIES, OWN_SERVERS, loadScript(__dirname, "showServices.sh")];

/** Prints the hostname, the states of units and, on a control plane, of the etcd watchdog and the manifests; see showServices.sh. */
export function showServicesScript(units: readonly string[], isControlPlane: boolean): string {
    const settings = { units, is_control_plane: isControlPlane, watchdog: WATCHDOG_UNIT };
    return maintenanceScript("show-services", settings, ...TEXTS);
}
