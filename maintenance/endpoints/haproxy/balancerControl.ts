import type { ClusterInventory, InventoryHost, InventoryLoadBalancer } from "../../../model/inventory";
import { Duration } from "../../../model/duration";
import type { BalancerControl, BalancerView, ServerAdminState, ServerView } from "../../cluster/balancers";
import { errorLine } from "../../base/errorLine";
import { nodeServers, openHandWrittenServers } from "./handWrittenServers";
import type { BalancerServer } from "./haproxyOutput";
import { haproxyServers, SOCKET_TIMEOUT } from "./runtimeSocket";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { serverViews } from "./serverViews";
import { type ApiRoute, endApiConnectionsScript } from "../../../steps/connections/connectionScripts";
import { uncheckedNames } from "../../../steps/loadBalancer/haproxyConfig";
import { execOk, RemoteError, type Remote } from "../../adapters/ssh/remote";

/** For API connections to have a moment without a request under way. */
const QUIET_SECONDS = 15;
/** Until they have ended, or are counted. */
export const END_API_CONNECTIONS_DEADLINE = Duration.seconds(QUIET_SECONDS).plus(SOCKET_TIMEOUT);

type Balancer = InventoryLoadBalancer & { readonly on: InventoryHost };
type Route = Pick<ApiRoute, "backend" | "server">;

/** A HAProxy's socket, and what it calls the servers of the inventory. */
interface Control {
    readonly adminSocket: string;
    readonly names: readonly { readonly backend: string; readonly name: string; readonly label?: string }[];
}

/**
 * HAProxy's runtime socket on every balancer, over SSH. Everything for one balancer goes in one round trip, the reading back
 * included, because `maint` is lost by a reload and each balancer has its own (TRAPS 20). A hand-written HAProxy is first asked for
 * its names; one without an admin socket has no servers, and is told nothing.
 */
export function openBalancerControl(remote: Remote, inventory: ClusterInventory): BalancerControl {
    const balancers: Balancer[] = inventory.loadBalancers.map((balancer) => ({
        ...balancer,
        on: inventoryHost(inventory, balancer.host),
    }));
    const list = openHandWrittenServers(remote);
    const control = async (balancer: Balancer): Promise<Control | undefined> => {
        if (balancer.kind !== "hand-written")
            return { adminSocket: balancer.adminSocket, names: declaredServers(balancer) };
        const listed = await list(balancer.on, balancer);
        return listed && { adminSocket: listed.adminSocket, names: listed.servers };
    };
    const send = (balancer: Balancer, adminSocket: string, commands: readonly string[]) =>
        haproxyServers(remote, { host: balancer.on, adminSocket }, commands);
    const servers = async (balancer: Balancer): Promise<ServerView[]> =>
        balancer.kind === "hand-written"
            ? serverViews((await list(balancer.on, balancer))?.servers ?? [], balancer)
            : serverViews(await send(balancer, balancer.adminSocket, []), balancer);
    const setState = async (wanted: Servers, state: ServerAdminState, inFallback = false): Promise<void> => {
        await Promise.all(
            balancers.map(async (balancer) => {
                const found = await control(balancer);
                if (found === undefined) return;
                const set = (routes: readonly Route[]) =>
                    send(
                        balancer,
                        found.adminSocket,
                        routes.map(({ backend, server }) => `set server ${backend}/${server} state ${state}`),
                    );
                const routes = routesTo(wanted, balancer, found);
                if (routes.length === 0) return;
                const after = await set(routes);
                const isHandWritten = balancer.kind === "hand-written";
                const views = serverViews(isHandWritten ? nodeServers(after, balancer) : after, balancer);
                assertTaken(balancer.host, wanted, state, views);
                const fallback = inFallback && !isHandWritten ? fallbackRoutes(routes, after, state) : [];
                if (fallback.length > 0) await set(fallback);
            }),
        );
    };
    return {
        observe: () => Promise.all(balancers.map((balancer) => view(balancer.host, servers(balancer)))),
        async ingressServers(host) {
            const all = await Promise.all(balancers.map((balancer) => servers(balancer)));
            return all.flat().filter((server) => isOneOf({ purpose: "ingress", host }, server));
        },
        setIngress: (host, state) => setState({ purpose: "ingress", host }, state),
        setApi: (host, state, { isLost = false } = {}) =>
            setState({ purpose: "api", host }, state, isLost || state === "ready"),
        async endApiConnections(host) {
            const left = await Promise.all(
                balancers.map(async (balancer) => {
                    const found = await control(balancer);
                    return found === undefined ? 0 : endApiConnections(remote, balancer, found, host);
                }),
            );
            return left.reduce((sum, count) => sum + count, 0);
        },
    };
}

/** Servers of one host in the backends of one purpose. */
interface Servers {
    readonly purpose: ServerView["purpose"];
    readonly host: string;
}

/** @returns how many are left */
async function endApiConnections(remote: Remote, balancer: Balancer, control: Control, host: string): Promise<number> {
    const routes = routesTo({ purpose: "api", host }, balancer, control).filter(({ ports }) => ports.length > 0);
    const script = endApiConnectionsScript(control.adminSocket, routes, QUIET_SECONDS);
    const what = `closing the API connections to ${host}`;
    const timeout = END_API_CONNECTIONS_DEADLINE;
    const counts = await execOk(remote, balancer.on, script, { timeout, what });
    return counts.split("\n").reduce((sum, count) => sum + Number(count), 0);
}

async function view(balancer: string, servers: Promise<ServerView[]>): Promise<BalancerView> {
    try {
        return { balancer, unreachable: "", servers: await servers };
    } catch (error) {
        return { balancer, unreachable: errorLine(error), servers: [] };
    }
}

function declaredServers({ backends }: Balancer): Control["names"] {
    return backends.flatMap(({ name: backend, servers }) => servers.map(({ name }) => ({ backend, name })));
}

/** The wanted servers as HAProxy addresses them. */
function routesTo({ purpose, host }: Servers, { frontends, backends }: Balancer, { names }: Control): ApiRoute[] {
    const isWanted = (backend: string) => backends.some((each) => each.name === backend && each.purpose === purpose);
    return names
        .filter(({ backend, name }) => name === host && isWanted(backend))
        .map(({ backend, label = host }) => ({
            backend,
            server: label,
            ports: frontends.filter((frontend) => frontend.backend === backend).map(({ port }) => port),
        }));
}

/** The same servers in the unchecked backends, where they have another state. An older configuration may lack those backends. */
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

function isOneOf({ purpose, host }: Servers, server: ServerView): boolean {
    return server.purpose === purpose && server.host === host;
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
