import { settableBalancers } from "../../ports/balancers";
import { ingressBackendsOf } from "../../ports/outages";
import type { HostContext, HostScope } from "../hostScope";

/**
 * Whether the host gets ingress traffic from load balancers that quorate can control. An external one needs a hook for
 * that.
 */
export function behindBalancers({ host, inventory }: HostContext): boolean {
    return host.ingress && settableBalancers(inventory).length > 0;
}

/** Whether the host is taken out of ingress rotation. The only server of its backends serves for as long as it can. */
export function leavesIngressRotation(scope: HostScope): boolean {
    const isOnlyServer =
        scope.outages?.some(({ part }) => part === "ingress") &&
        ingressBackendsOf(scope.inventory, scope.host.name).every(({ isOnly }) => isOnly);
    return behindBalancers(scope) && !isOnlyServer;
}

/** Whether the host is taken out of API rotation. The only API server is not: nodes need it as soon as it is back. */
export function apiBehindBalancers({
    host,
    inventory,
    outages,
}: Pick<HostScope, "host" | "inventory" | "outages">): boolean {
    if (outages?.some(({ part }) => part === "api-server")) return false;
    return host.role === "control-plane" && settableBalancers(inventory).length > 0;
}
