import type { ClusterInventory } from "../../../model/inventory";
import { type HostAddresses, parseAddresses } from "../host/addressOutput";
import { errorLine } from "../../base/errors";
import { type EndpointContext, runOn } from "./context";
import { vipOf } from "./design";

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
