import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";

const UNIT = "quorate-reconnect-kubelet";
/** Longer than the withdrawal of endpoints and the longest SIGTERM delay together. */
export const RECONNECT_SECONDS = 60;

/**
 * Blocks a worker's kubelet from reaching the API until the next boot, or for a minute if no shutdown starts.
 * Idempotent.
 */
export const DISCONNECT_KUBELET: string = maintenanceScript(
    "disconnect-kubelet",
    { unit: UNIT, table: "quorate_kubelet", seconds: RECONNECT_SECONDS },
    loadScript(__dirname, "disconnect.sh"),
);

/** Does at once what the timer of {@link DISCONNECT_KUBELET} would do. Exit code 5 of systemctl means that it already has. */
export const RECONNECT_KUBELET: string = maintenanceScript(
    "reconnect-kubelet",
    {},
    `timeout 10 systemctl start --no-block ${UNIT}.service || [ $? = 5 ]`,
);
