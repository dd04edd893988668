import { Duration } from "../../../../model/duration";
import type { InventoryPound } from "../../../../model/inventory";
import { poundServersScript } from "../../../../steps/loadBalancer/balancerQueries";
import type { ServerAdminState } from "../../../ports/balancers";
import { RemoteError } from "../../ssh/remote";
import { type Balancer, type EndpointContext, runOn } from "../balancer";
import { openHaproxy } from "../haproxy/haproxy";
import { backendsOfPound, parsePound, type PoundServer } from "./poundOutput";

const TIMEOUT = Duration.seconds(5);

/**
 * A load balancer on which Pound serves HTTP ingress, and HAProxy everything else. A disabled server gets no new
 * requests, even from connected clients, and finishes those in flight.
 */
export function openPound(context: EndpointContext, balancer: InventoryPound): Balancer {
    const backends = balancer.backends.filter((backend) => !backendsOfPound(balancer).includes(backend));
    const haproxy = openHaproxy(context, { ...balancer, backends });
    // Pound lists only addresses. Look up the names of hosts that are out of service, which the load balancer's
    // backends omit.
    const named = (server: PoundServer): PoundServer => ({
        ...server,
        name: context.inventory.absentHosts?.find(({ address }) => address === server.address)?.name ?? server.name,
    });
    /** Runs `poundctl` commands, then lists Pound's servers. @param commands such as `disable /web/web/0` */
    const query = async (commands: readonly string[] = []): Promise<PoundServer[]> => {
        const servers = backendsOfPound(balancer).flatMap((backend) => backend.servers);
        if (servers.length === 0) return [];
        const script = poundServersScript(balancer.controlSocket, servers, commands);
        const what = `Pound "${commands.join("; ") || "list"}"`;
        return parsePound(await runOn(context, balancer.host, script, what, TIMEOUT), balancer).map(named);
    };
    /** Looks up the paths of the host's servers, sets their state, and then verifies that the right servers changed. */
    async function setServers(host: string, state: ServerAdminState): Promise<void> {
        const wanted = state === "ready" ? "ready" : "maint";
        const before = await query();
        const isMeant = ({ name }: PoundServer) => name === host;
        const paths = before.filter(isMeant).map(({ path }) => path);
        if (paths.length === 0) return;
        const after = await query(paths.map((path) => `${wanted === "ready" ? "enable" : "disable"} ${path}`));
        const wrong = after.filter((server) => {
            const expected = isMeant(server) ? wanted : before.find(({ path }) => path === server.path)?.administrative;
            return server.administrative !== expected;
        });
        if (wrong.length === 0) return;
        const found = wrong
            .map(({ backend, name, administrative }) => `${backend}/${name} ${administrative}`)
            .join(", ");
        throw new RemoteError(
            balancer.host,
            `Pound shows ${found} after ${host} was set to ${state}; check whether another client changes them, or whether Pound was restarted`,
        );
    }
    return {
        ...haproxy,
        declared: balancer,
        servers: async () => (await Promise.all([haproxy.servers(), query()])).flat(),
        async set(wanted, state, inFallback) {
            await haproxy.set(wanted, state, inFallback);
            if (wanted.purpose === "ingress") await setServers(wanted.host, state);
        },
    };
}
