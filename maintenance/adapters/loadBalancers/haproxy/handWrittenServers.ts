import type { InventoryHandWritten } from "../../../../model/inventory";
import { runningHaproxy } from "./haproxySetup";
import { haproxyServers } from "./runtimeSocket";
import { type Remote, RemoteError, type RemoteHost } from "../../ssh/remote";
import type { BalancerServer } from "../../../ports/balancers";

/** The servers that a HAProxy runs, and the socket that has listed them. */
export interface ListedServers {
    readonly adminSocket: string;
    readonly servers: BalancerServer[];
}

/** Lists the servers of a hand-written HAProxy; undefined if it has no admin socket. @throws RemoteError if it is not running */
export type ListServers = (host: RemoteHost, balancer: InventoryHandWritten) => Promise<ListedServers | undefined>;

/** Looks each socket up once, and again when it fails: in a container, its path changes with every start. */
export function openHandWrittenServers(remote: Remote): ListServers {
    const sockets = new Map<string, string>();
    const query = async (host: RemoteHost, balancer: InventoryHandWritten, adminSocket: string) => {
        const servers = nodeServers(await haproxyServers(remote, { host, adminSocket }), balancer);
        if (servers.length === 0)
            throw new RemoteError(
                host.name,
                "HAProxy has no server of the cluster file; run `quorate discover --save FILE`",
            );
        sockets.set(host.name, adminSocket);
        return { adminSocket, servers };
    };
    return async (host, balancer) => {
        const known = sockets.get(host.name);
        try {
            if (known !== undefined) return await query(host, balancer, known);
        } catch (error) {
            sockets.delete(host.name);
            if (!(error instanceof RemoteError) || error.exit === undefined) throw error;
        }
        const { adminSocket } = await runningHaproxy(remote, host, balancer);
        return adminSocket === undefined ? undefined : query(host, balancer, adminSocket);
    };
}

/** The servers that the inventory declares, matched by any of their addresses, and named after their nodes. Pure. */
export function nodeServers(servers: readonly BalancerServer[], { backends }: InventoryHandWritten): BalancerServer[] {
    return servers.flatMap((server) => {
        const declared = backends.find(({ name }) => name === server.backend)?.servers ?? [];
        const node = declared.find((each) => hasServerAddress(each, server.address));
        return node === undefined
            ? []
            : [{ ...server, name: node.name, address: node.address, port: node.port, label: server.name }];
    });
}

/** Whether HAProxy reaches a server of the inventory at this address. */
export function hasServerAddress(
    server: InventoryHandWritten["backends"][number]["servers"][number],
    address: string,
): boolean {
    return server.address === address || server.addresses?.includes(address) === true;
}
