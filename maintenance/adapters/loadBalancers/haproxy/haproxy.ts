import type { InventoryLoadBalancer } from "../../../../model/inventory";
import { Duration } from "../../../../model/duration";
import type { ServerAdminState, ServerView, BalancerServer } from "../../../ports/balancers";
import { portsByUse, runningHaproxy } from "./haproxySetup";
import { haproxyServers, SOCKET_TIMEOUT, nodeServers, openHandWrittenServers } from "./runtimeSocket";
import { inventoryHost } from "../../ssh/inventoryHost";
import { serverViews } from "../serverViews";
import { type ServerRoute, endServerConnectionsScript } from "../../../../steps/connections/connectionScripts";
import { uncheckedNames } from "../../../../steps/loadBalancer/haproxyConfig";
import { execOk, RemoteError } from "../../ssh/remote";
import { type Balancer, type EndpointContext, isOneOf, type Servers } from "../balancer";

/** How long to wait for a moment in which a connection has no request in flight. */
const QUIET_SECONDS = 15;
/** The timeout for closing the connections of one backend. */
export const END_CONNECTIONS_DEADLINE = Duration.seconds(QUIET_SECONDS).plus(SOCKET_TIMEOUT);

type Route = Pick<ServerRoute, "backend" | "server">;

/** An HAProxy's admin socket, and its names for the servers of the inventory. */
interface Control {
    readonly adminSocket: string;
    readonly servers: readonly { readonly backend: string; readonly name: string; readonly label?: string }[];
}

/**
 * One HAProxy, through its admin socket. A change is read back in the same round trip, because a reload loses `maint` (TRAPS 20).
 * A hand-written HAProxy is first queried for its names; without an admin socket it has no servers, and nothing is set.
 */
export function openHaproxy(
    { remote, inventory }: EndpointContext,
    balancer: Exclude<InventoryLoadBalancer, { kind: "keepalived" }>,
): Balancer {
    const on = inventoryHost(inventory, balancer.host);
    const isHandWritten = balancer.kind === "hand-written";
    const list = openHandWrittenServers(remote, on);
    const control = async (): Promise<Control | undefined> =>
        isHandWritten ? list(balancer) : { adminSocket: balancer.adminSocket, servers: declaredServers(balancer) };
    const send = (adminSocket: string, commands?: readonly string[]) =>
        haproxyServers(remote, { host: on, adminSocket }, commands);
    const endConnections = async (wanted: Servers): Promise<number> => {
        const found = await control();
        if (found === undefined) return 0;
        // Include servers that the configuration no longer has: after a reload, HAProxy's old processes still have
        // connections to them.
        const servers = isHandWritten
            ? found.servers
            : balancer.backends.filter(hasIdleSessions).map(({ name }) => ({ backend: name, name: wanted.host }));
        // The cluster file does not record a port's mode, so read it from the running HAProxy.
        const tcpPorts =
            isHandWritten && wanted.purpose === "ingress"
                ? portsByUse(await runningHaproxy(remote, on, balancer), balancer).tcpPorts
                : undefined;
        const routes = routesTo(wanted, balancer, { ...found, servers }).filter(({ ports }) =>
            ports.some((port) => tcpPorts?.includes(port) ?? true),
        );
        const script = endServerConnectionsScript(found.adminSocket, routes, QUIET_SECONDS, wanted.purpose);
        const what = `closing the ${wanted.purpose === "api" ? "API" : "ingress"} connections to ${wanted.host}`;
        const timeout = END_CONNECTIONS_DEADLINE.times(Math.max(1, routes.length));
        const counts = await execOk(remote, on, script, { timeout, what });
        return counts.split("\n").reduce((sum, count) => sum + Number(count), 0);
    };
    return {
        declared: balancer,
        servers: async () => (isHandWritten ? ((await list(balancer))?.servers ?? []) : send(balancer.adminSocket)),
        async set(wanted, state, inFallback) {
            const found = await control();
            if (found === undefined) return;
            const command = ({ backend, server }: Route) => `set server ${backend}/${server} state ${state}`;
            const routes = routesTo(wanted, balancer, found);
            if (routes.length === 0) return;
            const after = await send(found.adminSocket, routes.map(command));
            const views = serverViews(isHandWritten ? nodeServers(after, balancer) : after, balancer);
            assertTaken(balancer.host, wanted, state, views);
            const fallback = inFallback && !isHandWritten ? fallbackRoutes(routes, after, state) : [];
            if (fallback.length > 0) await send(found.adminSocket, fallback.map(command));
        },
        endApiConnections: (host) => endConnections({ purpose: "api", host }),
        endIngressConnections: (host) => endConnections({ purpose: "ingress", host }),
    };
}

/** In `http` mode, an ingress session with a server is a request in progress, or a WebSocket. */
function hasIdleSessions({ purpose, protocol }: InventoryLoadBalancer["backends"][number]): boolean {
    return purpose === "api" || protocol === "tcp";
}

function declaredServers({ backends }: InventoryLoadBalancer): Control["servers"] {
    return backends.flatMap(({ name: backend, servers }) => servers.map(({ name }) => ({ backend, name })));
}

/** The wanted servers as HAProxy addresses them. */
function routesTo({ purpose, host }: Servers, balancer: InventoryLoadBalancer, { servers }: Control): ServerRoute[] {
    const { frontends, backends } = balancer;
    const isWanted = (backend: string) => backends.some((each) => each.name === backend && each.purpose === purpose);
    return servers
        .filter(({ backend, name }) => name === host && isWanted(backend))
        .map(({ backend, label = host }) => ({
            backend,
            server: label,
            ports: frontends.filter((frontend) => frontend.backend === backend).map(({ port }) => port),
        }));
}

/**
 * The same servers in the fallback backends, which have no health checks, where their state differs. An older
 * configuration may lack those backends.
 */
function fallbackRoutes(
    routes: readonly Route[],
    servers: readonly BalancerServer[],
    state: ServerAdminState,
): Route[] {
    const isFallback = ({ backend, name }: BalancerServer): boolean =>
        routes.some((route) => route.server === name && uncheckedNames(route.backend).includes(backend));
    return servers
        .filter((server) => isFallback(server) && server.administrative !== state)
        .map(({ backend, name }) => ({ backend, server: name }));
}

function assertTaken(balancer: string, wanted: Servers, state: ServerAdminState, servers: readonly ServerView[]): void {
    const others = servers.filter((server) => isOneOf(wanted, server) && server.administrative !== state);
    if (others.length === 0) return;
    const found = others.map(({ backend, host, administrative }) => `${backend}/${host} ${administrative}`).join(", ");
    throw new RemoteError(
        balancer,
        `HAProxy shows ${found} after they were set to ${state}; expected ${state}; check whether another client changes them`,
    );
}
