import { Duration } from "../../model/duration";
import { type HostLayout, layoutOf } from "../../model/hostLayout";
import { profileOf } from "../hostProfile";
import { loadScript } from "../hostScript";
import { END_SERVERS, maintenanceScript, OWN_SERVERS, RETRY } from "../maintenanceScript";

/** The units of the stop and the start. Each first stops the other, which a killed run may have left running. */
export const STOP_API_SERVER_UNIT = "quorate-stop-api-server";
export const START_API_SERVER_UNIT = "quorate-start-api-server";
/** The prefix of the timers that kill an ingress container after its grace period. */
const KILL_INGRESS_UNIT = "quorate-kill-ingress";

/** Longer than the grace period of the API server's static pod, after which kubelet would kill it (TRAPS 18). */
const STOP_SECONDS = 150;
/** The shorter stop timeout for an API server that has lost its connection to etcd. */
const ORPHAN_SECONDS = 10;
/** From the start of kubelet until the API server is ready, on a busy host. */
const START_SECONDS = 120;
/** Extra time for a script's other work, such as killing a server that does not exit. */
const MARGIN = Duration.seconds(45);

/** The timeout of the whole stop. */
export const API_SERVER_STOP_DEADLINE = Duration.seconds(STOP_SECONDS).plus(MARGIN);
/** The timeout of the whole start. */
export const API_SERVER_START_DEADLINE = Duration.seconds(START_SECONDS).plus(MARGIN);

/** The timer that restarts a stopped kubelet if the reboot never happens. */
export const KUBELET_RETURN = "quorate-kubelet-return";
/** When that timer fires. */
export const KUBELET_RETURN_SECONDS = 600;

/** A control plane. It has a layout if another installer has set it up. */
export interface ApiServerHost {
    readonly address: string;
    readonly layout?: HostLayout | undefined;
}

const OWN_HOST: ApiServerHost = { address: "127.0.0.1" };
/** Defines the shell function `api_flag`, which reads a flag of the host's API server. */
export const API_FLAG = loadScript(__dirname, "apiFlag.sh");
const READYZ = loadScript(__dirname, "readyz.sh");

function readyzSettings(host: ApiServerHost) {
    const { hasLoopbackApi, readyzClient } = profileOf(host);
    return {
        readyz_url: `https://${hasLoopbackApi ? OWN_HOST.address : host.address}:${layoutOf(host).apiPort}/readyz`,
        client: readyzClient,
    };
}

/** Prints the response of the host's API server to /readyz, and its HTTP status as the last line. Fails without a response. */
export function readyzScript(host: ApiServerHost): string {
    return maintenanceScript("readyz", readyzSettings(host), READYZ, "readyz 4");
}

const KUBELET_STOP = loadScript(__dirname, "stopKubelet.sh");
const KUBELET_STOP_SETTINGS = {
    start_unit: START_API_SERVER_UNIT,
    kubelet_return: KUBELET_RETURN,
    return_seconds: KUBELET_RETURN_SECONDS,
};

/** The first half of {@link stopApiServerScript}: the API server keeps serving. */
export const STOP_KUBELET = maintenanceScript("stop-kubelet", KUBELET_STOP_SETTINGS, KUBELET_STOP);

/** An ingress pod that stops with the API server. */
export interface IngressPod {
    readonly uid: string;
    /** Its terminationGracePeriodSeconds. */
    readonly graceSeconds: number;
}

/**
 * Stops kubelet and the API server until the next boot. Idempotent.
 * @param ingressPods ingress pods that are out of rotation, which are stopped too
 * @param isImmediate kills the API server without its shutdown delay, for when all of them stop
 */
export function stopApiServerScript(ingressPods: readonly IngressPod[], isImmediate = false, host = OWN_HOST): string {
    const settings = {
        ...readyzSettings(host),
        ...KUBELET_STOP_SETTINGS,
        kill_unit: KILL_INGRESS_UNIT,
        ingress_pods: ingressPods.map(({ uid, graceSeconds }) => `${uid}:${graceSeconds}`),
        seconds: isImmediate ? 1 : STOP_SECONDS,
        orphan_seconds: isImmediate ? 1 : ORPHAN_SECONDS,
    };
    return maintenanceScript(
        "stop-api-server",
        settings,
        RETRY,
        OWN_SERVERS,
        END_SERVERS,
        READYZ,
        KUBELET_STOP,
        loadScript(__dirname, "stopApiServer.sh"),
    );
}

/** Undoes {@link stopApiServerScript}. Idempotent. */
export function startApiServerScript(host: ApiServerHost): string {
    const settings = {
        ...readyzSettings(host),
        ready_statuses: profileOf(host).readyStatuses.join(" "),
        stop_unit: STOP_API_SERVER_UNIT,
        kill_unit: KILL_INGRESS_UNIT,
        kubelet_return: KUBELET_RETURN,
        seconds: START_SECONDS,
    };
    return maintenanceScript("start-api-server", settings, RETRY, READYZ, loadScript(__dirname, "startApiServer.sh"));
}

/** {@link startApiServerScript} for any host that quorate has set up. */
export const START_API_SERVER = startApiServerScript(OWN_HOST);
