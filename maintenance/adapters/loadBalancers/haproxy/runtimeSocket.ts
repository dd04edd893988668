import { Duration } from "../../../../model/duration";
import { adminScript } from "../../../../steps/connections/connectionScripts";
import type { InventoryHandWritten } from "../../../../model/inventory";
import type { BalancerServer } from "../../../ports/balancers";
import { execOk, RemoteError, type Remote, type RemoteHost } from "../../ssh/remote";
import { parseServers } from "./haproxyOutput";
import { runningHaproxy } from "./haproxySetup";

/** The timeout for one round trip. */
export const SOCKET_TIMEOUT = Duration.seconds(5);
const SHOW = ["show servers state", "show stat"];

/**
 * Runs these commands and then lists all servers, in one round trip.
 * @throws RemoteError with HAProxy's message if it rejects a command
 */
export async function haproxyServers(
    remote: Remote,
    { host, adminSocket }: { readonly host: RemoteHost; readonly adminSocket: string },
    commands: readonly string[] = [],
): Promise<BalancerServer[]> {
    const answer = await execOk(remote, host, adminScript(adminSocket), {
        stdin: `${[...commands, ...SHOW].join("; ")}\n`,
        timeout: SOCKET_TIMEOUT,
        what: `HAProxy "${commands.join("; ") || SHOW[0]}"`,
    });
    // Each response ends with an empty line. Anything before the first table is an error message.
    const start = answer.search(/^1\n# /m);
    const middle = answer.search(/^# pxname,/m);
    const refusal = answer.slice(0, start === -1 ? undefined : start).trim();
    if (refusal !== "" || start === -1 || middle < start)
        throw new RemoteError(host.name, `HAProxy reports: ${refusal || "an unexpected response"}`);
    return parseServers(answer.slice(start, middle), answer.slice(middle));
}

/**
 * Lists the servers of a hand-written HAProxy, with its admin socket; undefined if it has none. Looks the socket up
 * once, and again when it fails: in a container, its path changes with every start.
 * @throws RemoteError from the listing, if HAProxy is not running
 */
export function openHandWrittenServers(remote: Remote, host: RemoteHost) {
    let known: string | undefined;
    const query = async (balancer: InventoryHandWritten, adminSocket: string) => {
        const servers = nodeServers(await haproxyServers(remote, { host, adminSocket }), balancer);
        if (servers.length === 0)
            throw new RemoteError(
                host.name,
                "HAProxy has no server of the cluster file; run `quorate discover --save FILE`",
            );
        known = adminSocket;
        return { adminSocket, servers };
    };
    return async (balancer: InventoryHandWritten) => {
        try {
            if (known !== undefined) return await query(balancer, known);
        } catch (error) {
            known = undefined;
            if (!(error instanceof RemoteError) || error.exit === undefined) throw error;
        }
        const { adminSocket } = await runningHaproxy(remote, host, balancer);
        return adminSocket === undefined ? undefined : query(balancer, adminSocket);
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
