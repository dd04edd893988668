import { Duration } from "../../../../model/duration";
import type { InventoryPound } from "../../../../model/inventory";
import { poundServersScript } from "../../../../steps/loadBalancer/balancerQueries";
import { execOk, type Remote, type RemoteHost } from "../../ssh/remote";
import { backendsOfPound, parsePound, type PoundServer } from "./poundOutput";

const TIMEOUT = Duration.seconds(5);

/** Runs `poundctl` commands, then lists Pound's servers. @param commands such as `disable /web/web/0` */
export async function poundServers(
    remote: Remote,
    host: RemoteHost,
    balancer: InventoryPound,
    commands: readonly string[] = [],
): Promise<PoundServer[]> {
    const servers = backendsOfPound(balancer).flatMap((backend) => backend.servers);
    if (servers.length === 0) return [];
    const script = poundServersScript(balancer.controlSocket, servers, commands);
    const what = `Pound "${commands.join("; ") || "list"}"`;
    return parsePound(await execOk(remote, host, script, { timeout: TIMEOUT, what }), balancer);
}
