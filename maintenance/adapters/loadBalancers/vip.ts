import type { ClusterInventory } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import type { VipObstacle } from "../../ports/address";
import type { Report } from "../../ports/report";
import { type HostAddresses, parseAddresses } from "../host/addressOutput";
import { type EndpointContext, runOn } from "./balancer";
import { vipOf } from "./design";

/** The program that decides which host holds the VIP. `withForwarding` preserves the connections. */
export interface Vip {
    /** Whether `resign` can name the next owner. Otherwise the candidates elect it. */
    readonly choosesOwner: boolean;
    /** True with IPVS, whose connections have no socket, and whose servers may need the VIP on their loopback interface. */
    readonly cannotForward?: boolean;
    /**
     * Every host that may get the VIP when its owner resigns; none, after a warning, if it has to stay.
     * @throws RefusedError if no host that stays could serve it
     */
    successors(owner: string, leaving: readonly string[], report: Report): Promise<readonly string[]>;
    /** The reasons why `successors` would refuse now, except those that other checks report. */
    obstacles?(owner: string): Promise<readonly VipObstacle[]>;
    /** Keeps several successors from taking the VIP at the same time. Removing their forwarding rules undoes it. */
    narrowElection?(successors: readonly string[]): Promise<void>;
    /** Makes a host give up the VIP. The VIP must find an owner even if the quorate process dies. */
    resign(host: string, successors: readonly string[], report: Report): Promise<void>;
    /** Runs once a successor holds the VIP. Idempotent. */
    moved?(from: string): Promise<void>;
    /** Undoes `resign` without moving the VIP back. Idempotent, and harmless on any candidate. */
    rejoin(host: string): Promise<void>;
    /** A script that closes the previous owner's connections between requests, and prints how many it cut instead. */
    closingScript(host: string): Promise<string>;
    /** Drops a removed host from the other candidates' configuration. */
    forget?(gone: string): Promise<void>;
}

/** The hosts that may hold the VIP, including load balancers whose address quorate cannot move. */
export function possibleOwners(inventory: ClusterInventory): readonly string[] {
    return vipOf(inventory)?.candidates ?? inventory.loadBalancers.map(({ host }) => host);
}

/** The interfaces on which a host has the endpoint's address. */
export async function addressesOf(context: EndpointContext, host: string): Promise<HostAddresses> {
    const command = `ip -j -4 addr show to ${context.inventory.endpoint.address}`;
    return parseAddresses(await runOn(context, host, command, "listing IP addresses"));
}

/** @throws if no host has it and one is unreachable */
export async function vipOwners(context: EndpointContext): Promise<string[]> {
    const { address } = context.inventory.endpoint;
    const ifOwner = async (host: string) =>
        (await addressesOf(context, host)).reachable.includes(address) ? host : [];
    const results = await Promise.allSettled(possibleOwners(context.inventory).map(ifOwner));
    const failures = results.filter((each) => each.status === "rejected").map(({ reason }) => errorLine(reason));
    const owners = results.flatMap((each) => (each.status === "fulfilled" ? each.value : []));
    if (owners.length === 0 && failures.length > 0)
        throw new Error(`the owner of the VIP ${address} is unknown: ${failures.join("; ")}`);
    return owners;
}
