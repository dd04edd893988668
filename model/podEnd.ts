import { Duration } from "./duration";

/**
 * The default termination timings of a web application's pod:
 * - `preStop`: it keeps serving while its endpoints are removed. Endpoints, kube-proxy and ingress controllers were
 *   measured to need 2 to 4 s to stop sending requests (TRAPS 65); 8 s is twice that.
 * - `app`: the time for the application to shut down after SIGTERM.
 * - `margin`: the time for signals and exit handlers.
 */
export const POD_END = {
    preStop: Duration.seconds(8),
    app: Duration.seconds(15),
    margin: Duration.seconds(5),
} as const;

/** The total, which a graceful node shutdown must allow for ordinary pods. */
export const POD_GRACE = POD_END.preStop.plus(POD_END.app).plus(POD_END.margin);
