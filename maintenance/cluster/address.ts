import type { Report } from "./report";

/** A reason why the VIP cannot move, and its remedy. */
export interface VipObstacle {
    readonly found: string;
    readonly next: string;
}

/** Who has the virtual address. */
export interface AddressReadings {
    /** Includes the VIP if the host holds it. */
    addresses(host: string): Promise<readonly string[]>;
    /** Hosts that have it now: one, but for a moment between two, or when they do not hear each other. */
    owners(): Promise<readonly string[]>;
    /** Why its one owner could not give it up now. Missing where the checks of the load balancers cover that. */
    obstacles?(): Promise<readonly VipObstacle[]>;
}

/** The one that has it; undefined while nobody has it, or several have. */
export function onlyOwner(owners: readonly string[]): string | undefined {
    return owners.length === 1 ? owners[0] : undefined;
}

/** Moves it. */
export interface AddressChanges {
    /** Gives it to another balancer while this one still serves what it has accepted (TRAPS 70). */
    handOver(from: string, report?: Report): Promise<void>;
    /** Lets a host have it again, at once or when it is next free; undoes `handOver`. @param now whether it moves at once */
    release(host: string, options: { readonly now: boolean; readonly report?: Report }): Promise<void>;
    /**
     * Before balancers leave: one that stays has it, and they take it only while nobody else can.
     * @throws RefusedError when one of them has it and none that stays could
     */
    retire(leaving: readonly string[], report?: Report): Promise<void>;
    /** Has other nodes take over the Service addresses that a node holds by a Lease. Idempotent. */
    moveServices(from: string, report: Report): Promise<void>;
    /** When a balancer has left: the others tell it no more who has the address. */
    forget(gone: string): Promise<void>;
}

/** The address that clients dial, where balancers share one. */
export interface AddressControl extends AddressReadings, AddressChanges {}
