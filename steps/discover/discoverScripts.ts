import { API_FLAG } from "../apiServer/apiServerScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript, OWN_SERVERS } from "../maintenanceScript";

/** Prints how a host is set up; see describe.sh. @param peer an IPv4 address; the host's address towards it is printed too */
export function describeScript(peer = ""): string {
    return maintenanceScript("describe-host", { peer }, OWN_SERVERS, API_FLAG, loadScript(__dirname, "describe.sh"));
}

/** Prints the IPv4 addresses of a name as the host resolves it, one a line; nothing if it has none. */
export function resolveScript(name: string): string {
    const command = `timeout 20 getent ahostsv4 -- "$name" | awk '{ print $1 }' | sort -u`;
    return maintenanceScript("resolve-name", { name }, command);
}
