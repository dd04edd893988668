import type { ClusterInventory, InventoryPound } from "../../../model/inventory";
import type { BalancerControl, BalancerView, ServerAdminState, ServerView } from "../../cluster/balancers";
import { errorLine } from "../../base/errorLine";
import { openBalancerControl } from "../haproxy/balancerControl";
import { serverViews } from "../haproxy/serverViews";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { RemoteError, type Remote } from "../../adapters/ssh/remote";
import { backendsOfPound, type PoundServer } from "./poundOutput";
import { poundServers } from "./poundServers";

/**
 * Balancers with Pound: it has the servers of HTTP ingress, and HAProxy on the same host has all others. A server that is disabled
 * gets no new request, not even of clients that are connected, and answers those that it has.
 */
export function openPoundControl(remote: Remote, inventory: ClusterInventory): BalancerControl {
    const pounds = inventory.loadBalancers.filter((balancer) => balancer.kind === "pound");
    const haproxy = openBalancerControl(remote, withoutPound(inventory));
    const servers = (balancer: InventoryPound, commands?: readonly string[]) =>
        poundServers(remote, inventoryHost(inventory, balancer.host), balancer, commands);
    return {
        ...haproxy,
        observe: async () =>
            Promise.all(
                (await haproxy.observe()).map(async (view) => {
                    const balancer = pounds.find(({ host }) => host === view.balancer);
                    return balancer === undefined ? view : withServers(view, balancer, servers(balancer));
                }),
            ),
        async ingressServers(host) {
            const own = await Promise.all(
                pounds.map(async (balancer) => serverViews(await servers(balancer), balancer)),
            );
            return [...(await haproxy.ingressServers(host)), ...own.flat().filter((server) => server.host === host)];
        },
        async setIngress(host, state) {
            await haproxy.setIngress(host, state);
            await Promise.all(pounds.map((balancer) => setServers(balancer, host, state, servers)));
        },
    };
}

/** What HAProxy has beside Pound. */
function withoutPound(inventory: ClusterInventory): ClusterInventory {
    return {
        ...inventory,
        loadBalancers: inventory.loadBalancers.map((balancer) => {
            if (balancer.kind !== "pound") return balancer;
            const served = backendsOfPound(balancer);
            return { ...balancer, backends: balancer.backends.filter((backend) => !served.includes(backend)) };
        }),
    };
}

async function withServers(
    view: BalancerView,
    balancer: InventoryPound,
    servers: Promise<PoundServer[]>,
): Promise<BalancerView> {
    try {
        const own: ServerView[] = serverViews(await servers, balancer);
        return { ...view, servers: [...view.servers, ...own] };
    } catch (error) {
        return { ...view, unreachable: view.unreachable || errorLine(error) };
    }
}

type Ask = (balancer: InventoryPound, commands?: readonly string[]) => Promise<PoundServer[]>;

/** Finds the places of the host's servers first, and looks afterwards at whom it has met. */
async function setServers(balancer: InventoryPound, host: string, state: ServerAdminState, ask: Ask): Promise<void> {
    const wanted = state === "ready" ? "ready" : "maint";
    const before = await ask(balancer);
    const isMeant = ({ name }: PoundServer) => name === host;
    const paths = before.filter(isMeant).map(({ path }) => path);
    if (paths.length === 0) return;
    const after = await ask(
        balancer,
        paths.map((path) => `${wanted === "ready" ? "enable" : "disable"} ${path}`),
    );
    const wrong = after.filter((server) => {
        const expected = isMeant(server) ? wanted : before.find(({ path }) => path === server.path)?.administrative;
        return server.administrative !== expected;
    });
    if (wrong.length === 0) return;
    const found = wrong.map(({ backend, name, administrative }) => `${backend}/${name} ${administrative}`).join(", ");
    throw new RemoteError(
        balancer.host,
        `Pound shows ${found} after ${host} was set to ${state}; check whether another client changes them, or whether Pound was restarted`,
    );
}
