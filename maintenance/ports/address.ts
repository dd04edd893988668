import type { Report } from "./report";

/** A reason why the VIP cannot move, and its remedy. */
export interface VipObstacle {
    readonly found: string;
    readonly next: string;
}

/** Reads which hosts hold the virtual IP (VIP). */
export interface AddressReadings {
    /** Includes the VIP if the host holds it. */
    addresses(host: string): Promise<readonly string[]>;
    /**
     * The hosts that hold the VIP now. Normally one; none or several during a failover, and several in a split brain.
     */
    owners(): Promise<readonly string[]>;
    /**
     * Why the current holder could not give up the VIP now. Undefined if the load balancer checks already cover that.
     */
    obstacles?(): Promise<readonly VipObstacle[]>;
}

/** The host that holds the VIP; undefined if none or several do. */
export function onlyOwner(owners: readonly string[]): string | undefined {
    return owners.length === 1 ? owners[0] : undefined;
}

/** Moves the VIP. */
export interface AddressChanges {
    /** Moves the VIP to another load balancer, while this one keeps serving its established connections (TRAPS 70). */
    handOver(from: string, report?: Report): Promise<void>;
    /**
     * Undoes `handOver`: lets the host hold the VIP again. With `now`, the VIP moves back immediately; otherwise at the
     * next failover.
     */
    release(host: string, options: { readonly now: boolean; readonly report?: Report }): Promise<void>;
    /**
     * Before load balancers are removed: moves the VIP to one that remains. Those being removed then take it only if no
     * other host can.
     * @throws RefusedError if one of them holds the VIP and no remaining one could take it
     */
    retire(leaving: readonly string[], report?: Report): Promise<void>;
    /** Moves the Service addresses that a node holds through a Lease to other nodes. Idempotent. */
    moveServices(from: string, report: Report): Promise<void>;
    /** After a load balancer was removed: removes it from the VRRP peers of the others. */
    forget(gone: string): Promise<void>;
}

/** The virtual IP (VIP) that clients connect to, if the load balancers share one. */
export interface AddressControl extends AddressReadings, AddressChanges {}
