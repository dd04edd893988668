import { settableBalancers } from "../../cluster/balancers";
import type { HostScope } from "../hostScope";

/**
 * Whether balancers that can be set send ingress requests to the host; one's own (`endpoint.kind: external`) can be where it has a
 * hook.
 */
export function behindBalancers({ host, inventory }: HostScope): boolean {
    return host.ingress && settableBalancers(inventory).length > 0;
}

/** The same of API requests. */
export function apiBehindBalancers({ host, inventory }: Pick<HostScope, "host" | "inventory">): boolean {
    return host.role === "control-plane" && settableBalancers(inventory).length > 0;
}
