import type { ClusterInventory, InventoryLoadBalancer } from "../../model/inventory";

/** A point in a host's maintenance. */
export type MovePoint = "drain" | "api-stop";

/** A VIP that quorate moves. */
export interface VipDesign {
    /** The hosts that can hold it. They need not be load balancers. */
    readonly candidates: readonly string[];
    readonly movesBefore: readonly MovePoint[];
}

/** Undefined if the endpoint has no VIP that quorate can move. */
export function vipOf({ endpoint, loadBalancers }: ClusterInventory): VipDesign | undefined {
    if (endpoint.kind === "external") return undefined;
    return { candidates: loadBalancers.map(({ host }) => host), movesBefore: ["drain"] };
}

/** How the kinds of load balancers differ. */
export interface BalancerTraits {
    /** If false, it may lack an admin socket, and then lists no servers. */
    readonly alwaysListsServers: boolean;
    /** Whether it accepts API connections on its host's own address. */
    readonly isDirect: boolean;
    /** Whether it has a certificate of the cluster. */
    readonly terminatesTls: boolean;
}

/** See {@link BalancerTraits}. */
export function traitsOf(balancer: InventoryLoadBalancer): BalancerTraits {
    if (balancer.kind === "hand-written")
        return { alwaysListsServers: false, isDirect: !balancer.bindsVirtualIp, terminatesTls: false };
    return { alwaysListsServers: true, isDirect: true, terminatesTls: balancer.kind === "pound" };
}
