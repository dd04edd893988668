import { PORTS } from "../../model/ports";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** Queries the kube-proxy at each address, concurrently; see showProxies.sh. */
export function showProxiesScript(addresses: readonly string[]): string {
    const settings = { addresses, port: PORTS.proxyHealth };
    return maintenanceScript("show-proxies", settings, loadScript(__dirname, "showProxies.sh"));
}
