import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

const IN_POD = loadScript(__dirname, "inPod.sh");

/** Runs a script in the network namespace of the node's pod that has this address. Fails if there is none. */
export function inPodScript(address: string, script: string): string {
    return maintenanceScript("in-pod", { pod_address: address, script }, IN_POD, 'in_pod "$pod_address" "$script"');
}

/** Prints the name of a sandbox image that the node has; nothing if none is recognized. */
export const SHOW_SANDBOX_IMAGE = maintenanceScript(
    "show-sandbox-image",
    {},
    "sandbox() { timeout 10 \"$@\" 2>/dev/null | grep -oE '[[:alnum:]./:_-]+pause[[:alnum:]-]*:[[:alnum:]._-]+'; }",
    "{ sandbox ctr -n k8s.io images ls -q || sandbox crictl images -o json; } | sort -V | tail -n 1",
);
