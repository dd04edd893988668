import { Duration } from "../../../model/duration";
import type { InventoryHandWritten, InventoryLoadBalancer, InventoryPound } from "../../../model/inventory";
import { openHandWrittenServers } from "./handWrittenServers";
import type { BalancerServer } from "./haproxyOutput";
import { haproxyServers, type RuntimeSocket } from "./runtimeSocket";
import { parseAddresses } from "../../adapters/host/addressOutput";
import { execOk, type Remote, type RemoteHost } from "../../adapters/ssh/remote";

/** The programs of one load balancer. */
export type Balancer = (RuntimeSocket | { readonly host: RemoteHost; readonly handWritten: InventoryHandWritten }) & {
    /** Where Pound has servers on the same host. */
    readonly pound?: InventoryPound;
};

/** How the programs of a balancer of the inventory are asked. */
export function balancerOn(host: RemoteHost, balancer: InventoryLoadBalancer): Balancer {
    if (balancer.kind === "hand-written") return { host, handWritten: balancer };
    return { host, adminSocket: balancer.adminSocket, ...(balancer.kind === "pound" && { pound: balancer }) };
}

/** Load-balancer hosts as they run now. */
export interface LoadBalancers {
    /** None for a hand-written HAProxy without an admin socket. */
    servers(balancer: Balancer): Promise<BalancerServer[]>;
    /** IPv4 addresses on the host's interfaces, so that the owner of the virtual address is known. */
    addresses(host: RemoteHost): Promise<string[]>;
}

const TIMEOUT = Duration.seconds(5);

/** HAProxy's runtime socket and `ip` on the hosts, over SSH. */
export function openLoadBalancers(remote: Remote): LoadBalancers {
    const list = openHandWrittenServers(remote);
    return {
        async servers(balancer) {
            if (!("handWritten" in balancer)) return haproxyServers(remote, balancer);
            return (await list(balancer.host, balancer.handWritten))?.servers ?? [];
        },
        addresses: async (host) =>
            parseAddresses(await execOk(remote, host, "ip -j -4 addr show", { timeout: TIMEOUT })).reachable,
    };
}
