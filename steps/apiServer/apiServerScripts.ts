import { Duration } from "../../model/duration";
import { loadScript } from "../hostScript";
import { END_SERVERS, maintenanceScript, OWN_SERVERS, RETRY } from "../maintenanceScript";

/** Units of the two steps. Each begins with ending the other: one may be left under way by a driver that was killed. */
export const STOP_API_SERVER_UNIT = "quorate-stop-api-server";
export const START_API_SERVER_UNIT = "quorate-start-api-server";

/** Longer than the grace period of the API server's static pod, after which kubelet would kill it (TRAPS 18). */
const STOP_SECONDS = 150;
/** For one that has lost its etcd. */
const ORPHAN_SECONDS = 10;
/** From the start of kubelet until the API server is ready, on a busy host. */
const START_SECONDS = 120;
/** For what a script does beside waiting, such as ending what does not end by itself. */
const MARGIN = Duration.seconds(45);

/** Until its stop has succeeded or failed. */
export const API_SERVER_STOP_DEADLINE = Duration.seconds(STOP_SECONDS).plus(MARGIN);
/** Until its start has succeeded or failed. */
export const API_SERVER_START_DEADLINE = Duration.seconds(START_SECONDS).plus(MARGIN);

/** Timer that starts a kubelet again which was stopped for a reboot that never came. */
export const KUBELET_RETURN = "quorate-kubelet-return";
const KUBELET_RETURN_SECONDS = 600;

/**
 * Stops kubelet and the API server until the next boot. May be run again after an interruption.
 * @param ingressPods uids of pods that balancers send nothing to any more; they end as well
 * @param isImmediate kills the API server in its shutdown delay, for when all of them stop
 */
export function stopApiServerScript(ingressPods: readonly string[], isImmediate = false): string {
    const settings = {
        start_unit: START_API_SERVER_UNIT,
        kubelet_return: KUBELET_RETURN,
        return_seconds: KUBELET_RETURN_SECONDS,
        ingress_pods: ingressPods,
        seconds: isImmediate ? 1 : STOP_SECONDS,
        orphan_seconds: isImmediate ? 1 : ORPHAN_SECONDS,
    };
    return maintenanceScript(
        "stop-api-server",
        settings,
        RETRY,
        OWN_SERVERS,
        END_SERVERS,
        loadScript(__dirname, "stopApiServer.sh"),
    );
}

/** Takes that back. May be run again after an interruption. */
export const START_API_SERVER = maintenanceScript(
    "start-api-server",
    { stop_unit: STOP_API_SERVER_UNIT, kubelet_return: KUBELET_RETURN, seconds: START_SECONDS },
    RETRY,
    loadScript(__dirname, "startApiServer.sh"),
);
