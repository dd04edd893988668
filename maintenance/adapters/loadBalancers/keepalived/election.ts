import { leaveElectionScript } from "../../../../steps/virtualAddress/addressScripts";
import { inventoryHost } from "../../ssh/inventoryHost";
import { unlessUnreachable } from "../../ssh/remote";
import { type EndpointContext, runOn } from "../context";
import { readKeepalived } from "./keepalivedSetup";

/**
 * Lets only one backup react when the owner's keepalived stops: the one with the highest priority, which no other preempts.
 * Otherwise, backups of equal priority become master at the same moment. If the loser's gratuitous ARP is the last, clients send to
 * it until the winner repeats its own, five seconds later. The other backups still take over if the chosen one does not.
 */
export async function narrowElection(context: EndpointContext, backups: readonly string[]): Promise<void> {
    const { remote, inventory } = context;
    const read = async (host: string) => {
        const on = inventoryHost(inventory, host);
        const setup = await readKeepalived(remote, on, inventory.endpoint.address).catch(unlessUnreachable);
        return setup === undefined ? [] : [{ host, ...setup }];
    };
    const ranked = (await Promise.all(backups.map(read)))
        .flat()
        .sort((one, other) => other.effectivePriority - one.effectivePriority);
    for (const { host, routerId } of ranked.slice(1))
        if (routerId !== undefined) await runOn(context, host, leaveElectionScript(routerId), "keeping it a backup");
}
