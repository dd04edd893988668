import { layoutOf } from "../../model/hostLayout";
import { type ClusterInventory, inventoryHosts } from "../../model/inventory";
import { API_SERVER_START_DEADLINE, KUBELET_RETURN_SECONDS } from "../apiServer/apiServerScripts";
import { loadScript, renderSettings } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** The line that {@link keepingNodeReady} prints if the Lease cannot be renewed. */
export const LEASE_NOT_RENEWED = "node lease not renewed";

/** Defines `renew_node_lease` for a control plane. */
export function nodeLeaseFunctions(inventory: ClusterInventory, node: string): string {
    const others = inventoryHosts(inventory, "control-plane").filter(({ name }) => name !== node);
    const settings = { node, api_servers: others.map((host) => `https://${host.address}:${layoutOf(host).apiPort}`) };
    return [...renderSettings(settings), loadScript(__dirname, "nodeLease.sh")].join("\n");
}

/** What the unit of {@link keepingNodeReady} runs. */
export function keepNodeReadyScript(inventory: ClusterInventory, node: string): string {
    const times = {
        poll_seconds: 5,
        // For this long, a renewal of the Lease may still come from the kubelet that is being stopped.
        stop_seconds: 20,
        lifetime_seconds: KUBELET_RETURN_SECONDS + API_SERVER_START_DEADLINE.wholeSeconds,
    };
    const texts = [nodeLeaseFunctions(inventory, node), loadScript(__dirname, "keepNodeReady.sh")];
    return maintenanceScript("keep-node-ready", times, ...texts);
}

/** Runs a script that stops the kubelet of an undrained control plane. The node stays Ready until kubelet is back, or overdue. */
export function keepingNodeReady(inventory: ClusterInventory, node: string, script: string): string {
    const program = keepNodeReadyScript(inventory, node);
    const start = [
        ...renderSettings({ unit: "quorate-node-lease", program, failure: LEASE_NOT_RENEWED }),
        nodeLeaseFunctions(inventory, node),
        loadScript(__dirname, "startKeepingReady.sh"),
    ];
    // The first line names the script in errors.
    return script.replace("\n", () => `\n(\n${start.join("\n")})\n`);
}
