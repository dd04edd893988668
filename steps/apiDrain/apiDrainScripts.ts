import { loadScript, RELEASE_LIBRARY } from "../hostScript";
import { maintenanceScript, STEP_FUNCTIONS } from "../maintenanceScript";

/** How long the drain lasts at most: enough to close the connections, and for Pulumi to start the next step. */
const DRAIN_SECONDS = 120;

/** Prints `restart` if the settings with this hash are yet to be applied, and change the API server's manifest. */
export function restartPendingScript(configuration: string): string {
    const texts = [RELEASE_LIBRARY, STEP_FUNCTIONS, loadScript(__dirname, "restartPending.sh")];
    return maintenanceScript("api-restart-pending", { configuration }, ...texts);
}

/** Drains a server in HAProxy until it fails its health check, or for `seconds` at most. Fails for the last server in rotation. */
export function drainScript(adminSocket: string, backend: string, server: string, seconds = DRAIN_SECONDS): string {
    const settings = { admin_socket: adminSocket, backend, server, drain_seconds: seconds };
    return maintenanceScript("drain-api-server", settings, loadScript(__dirname, "drain.sh"));
}
