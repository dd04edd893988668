import { KUBELET_RETURN } from "../apiServer/apiServerScripts";
import { KEEPALIVED_TIMERS } from "../handWritten/handWrittenScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

/** Cancels the safety timers that would start kubelet and keepalived again, and stops these units. Idempotent. */
export function holdScript(units: readonly string[]): string {
    const timers = [KUBELET_RETURN, ...KEEPALIVED_TIMERS];
    return maintenanceScript("hold", { timers, units }, loadScript(__dirname, "hold.sh"));
}

/** Starts a unit without waiting for it: etcd reports its start only once it has caught up. */
export function startUnitScript(unit: string): string {
    return maintenanceScript("start-unit", { unit }, 'timeout 30 systemctl start --no-block "$unit"');
}
