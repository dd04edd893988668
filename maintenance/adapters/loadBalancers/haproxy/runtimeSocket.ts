import { Duration } from "../../../../model/duration";
import { adminScript } from "../../../../steps/connections/connectionScripts";
import { execOk, RemoteError, type Remote, type RemoteHost } from "../../ssh/remote";
import { parseServers } from "./haproxyOutput";
import type { BalancerServer } from "../../../ports/balancers";

/** The timeout for one round trip. */
export const SOCKET_TIMEOUT = Duration.seconds(5);
const SHOW = ["show servers state", "show stat"];

/** One HAProxy, and the path of its admin socket. */
export interface RuntimeSocket {
    readonly host: RemoteHost;
    readonly adminSocket: string;
}

/**
 * Runs these commands and then lists all servers, in one round trip.
 * @throws RemoteError with HAProxy's message if it rejects a command
 */
export async function haproxyServers(
    remote: Remote,
    { host, adminSocket }: RuntimeSocket,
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
