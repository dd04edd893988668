import { isIP } from "node:net";
import pLimit from "p-limit";
import { SHOW_ADDRESSES } from "../../../steps/handWritten/handWrittenScripts";
import { describedBy } from "../host/described";
import type { Remote, RemoteHost } from "../ssh/remote";
import { keepalivedAddresses } from "./keepalived/keepalivedSetup";

const PARALLEL = 20;

/** Returns, by address, the name of the node that has it. */
export type NodeFinder = (addresses: readonly string[]) => Promise<ReadonlyMap<string, string>>;

/**
 * Matches every address of a node, except a VIP and an address that several nodes have, such as that of docker0. The nodes are
 * queried once, and only for an address that is no node address.
 * @param onFailure for a node that cannot be queried; by default the error is thrown
 */
export function nodeFinder(
    remote: Remote,
    nodes: readonly RemoteHost[],
    endpoint: string,
    onFailure?: () => string[],
): NodeFinder {
    const limit = pLimit(PARALLEL);
    const addressesOf = async (node: RemoteHost): Promise<string[]> => {
        const all = (await describedBy(remote, node, SHOW_ADDRESSES, "listing its addresses")).values("address");
        const vips = all.length > 1 ? await keepalivedAddresses(remote, node) : [];
        return all.filter((address) => address !== endpoint && !vips.includes(address));
    };
    let queried: Promise<string[][]> | undefined;
    return async (addresses) => {
        const found = new Map(nodes.map(({ address, name }) => [address, name]));
        for (const address of addresses.filter((each) => isIP(each) !== 0 && !found.has(each))) {
            queried ??= Promise.all(nodes.map((node) => limit(addressesOf, node).catch(onFailure)));
            const lists = await queried;
            const [owner, ...others] = nodes.filter((_, index) => lists[index]?.includes(address));
            if (owner !== undefined && others.length === 0) found.set(address, owner.name);
        }
        return found;
    };
}
