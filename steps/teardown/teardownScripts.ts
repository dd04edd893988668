import { KUBELET_RETURN } from "../apiServer/apiServerScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

const load = (name: string) => loadScript(__dirname, name);

/** Prints the on-host state that shows which cluster a host belongs to, one item per line. Read-only. */
export const SHOW_STORED_STATE = maintenanceScript("traces", {}, load("leftBehind.sh"), load("traces.sh"));

/**
 * Removes everything that quorate has put on a host, the ownership marker last, and fails if anything is left.
 * @param cluster the name and cluster ID, as in the marker; empty for a host that an earlier version has set up
 */
export function resetScript(cluster: readonly string[]): string {
    return maintenanceScript("reset-host", { cluster }, load("leftBehind.sh"), load("resetHost.sh"));
}

/** Records that the host's removal has passed its point of no return. The reset deletes the file. */
export const MARK_REMOVAL = maintenanceScript("mark-removal", {}, load("markRemoval.sh"));

/** Stops kubelet. Like the next script, it also succeeds if the unit is not installed. */
export const STOP_KUBELET = stopUnit("kubelet", `${KUBELET_RETURN}.timer`);
export const STOP_KEEPALIVED = stopUnit("keepalived");

function stopUnit(unit: string, timer = ""): string {
    return maintenanceScript("stop-unit", { unit, timer }, load("stopUnit.sh"));
}
