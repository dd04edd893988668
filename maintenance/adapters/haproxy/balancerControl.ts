import type { ClusterInventory, InventoryHost, InventoryLoadBalancer } from "../../../model/inventory";
import { Duration } from "../../../model/duration";
import type { BalancerControl, BalancerView, ServerAdminState, ServerView } from "../../cluster/balancers";
import { errorLine } from "../../base/errorLine";
import { haproxyServers, SOCKET_TIMEOUT } from "./runtimeSocket";
import { inventoryHost } from "../ssh/inventoryHost";
import { serverViews } from "./serverViews";
import { endApiConnectionsScript } from "../../../steps/connections/connectionScripts";
import { execOk, RemoteError, type Remote } from "../ssh/remote";

/** For API connections to have a moment without a request under way. */
const QUIET_SECONDS = 15;
/** Until they have ended, or are counted. */
export const END_API_CONNECTIONS_DEADLINE = Duration.seconds(QUIET_SECONDS).plus(SOCKET_TIMEOUT);

type Balancer = InventoryLoadBalancer & { readonly on: InventoryHost };

/**
 * HAProxy's runtime socket on every balancer, over SSH. Everything for one balancer goes in one round trip, the reading back
 * included, because `maint` is lost by a reload and each balancer has its own (TRAPS 20).
 */
export function openBalancerControl(remote: Remote, inventory: ClusterInventory): BalancerControl {
    const balancers: Balancer[] = inventory.loadBalancers.map((balancer) => ({
        ...balancer,
        on: inventoryHost(inventory, balancer.host),
    }));
    const servers = async (balancer: Balancer, commands: readonly string[] = []): Promise<ServerView[]> => {
        const socket = { host: balancer.on, adminSocket: balancer.adminSocket };
        return serverViews(await haproxyServers(remote, socket, commands), balancer);
    };
    const setState = async (wanted: Servers, state: ServerAdminState): Promise<void> => {
        await Promise.all(
            balancers.map(async (balancer) => {
                const commands = serverNames(balancer, wanted).map((server) => `set server ${server} state ${state}`);
                if (commands.length === 0) return;
                assertTaken(balancer.host, wanted, state, await servers(balancer, commands));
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
        setApi: (host, state) => setState({ purpose: "api", host }, state),
        async endApiConnections(host) {
            const left = await Promise.all(balancers.map((balancer) => endApiConnections(remote, balancer, host)));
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
async function endApiConnections(remote: Remote, balancer: Balancer, host: string): Promise<number> {
    const { adminSocket, frontends, backends } = balancer;
    const routes = backends
        .filter(({ purpose, servers }) => purpose === "api" && servers.some(({ name }) => name === host))
        .map(({ name }) => ({
            backend: name,
            server: host,
            ports: frontends.filter(({ backend }) => backend === name).map(({ port }) => port),
        }));
    const script = endApiConnectionsScript(adminSocket, routes, QUIET_SECONDS);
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

/** `backend/server`, as HAProxy addresses it. */
function serverNames({ backends }: Balancer, { purpose, host }: Servers): string[] {
    return backends
        .filter((backend) => backend.purpose === purpose)
        .flatMap(({ name, servers }) => servers.filter((server) => server.name === host).map(() => `${name}/${host}`));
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
