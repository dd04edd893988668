import { isNode } from "../../model/hosts";
import type { InventoryHost } from "../../model/inventory";
import { KUBELET_RETURN, STOP_API_SERVER_UNIT } from "../apiServer/apiServerScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** Shuts the host down, whatever inhibits that. The command returns before the connection closes. */
export const FORCE_POWER_OFF = maintenanceScript(
    "power-off",
    {},
    "systemd-run --quiet --collect --no-block systemctl poweroff --ignore-inhibitors",
);

/** Fails on a host that is shutting down. On a node, starts a kubelet that a shutdown has stopped. */
export function resumeScript({ role }: Pick<InventoryHost, "role">): string {
    const settings = {
        starts_kubelet: isNode({ role }),
        stop_unit: STOP_API_SERVER_UNIT,
        kubelet_return: KUBELET_RETURN,
    };
    return maintenanceScript("resume-host", settings, loadScript(__dirname, "resume.sh"));
}
