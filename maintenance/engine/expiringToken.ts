import { HEALTH_TIMEOUT } from "../../model/resourceChecks";
import type { Context } from "../phases/hostScope";

/** What a token must have left when a host starts: the default of `--health-timeout`, for which one host may wait. */
const PER_HOST = HEALTH_TIMEOUT;

/**
 * Why the operator's token rules out another host; undefined if it does not. Without the API, a run can neither return
 * a host to service nor roll back.
 */
export function expiringToken({ tokenExpiry, ports }: Context): string | undefined {
    if (tokenExpiry === undefined) return undefined;
    if (tokenExpiry.getTime() - ports.clock.now().getTime() >= PER_HOST.milliseconds) return undefined;
    return `the token in your kubeconfig expires at ${tokenExpiry.toISOString().slice(0, 19)}Z, and a host may take ${PER_HOST}`;
}
