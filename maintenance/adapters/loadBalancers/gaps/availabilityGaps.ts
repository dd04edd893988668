import {
    type ClusterInventory,
    inventoryBalancers,
    type InventoryHandWritten,
    type InventoryHost,
    inventoryHosts,
    inventoryNodes,
} from "../../../../model/inventory";
import { busyConnectionsScript } from "../../../../steps/connections/connectionScripts";
import { SHOW_NODE } from "../../../../steps/handWritten/handWrittenScripts";
import { errorLine } from "../../../base/errors";
import { settableBalancers } from "../../../ports/balancers";
import { distributionOf } from "../../../ports/distributions/distribution";
import type { AvailabilityGap } from "../../../ports/gaps";
import { type ApiRoute, readApiRoute } from "../../host/apiRoute";
import { describedBy } from "../../host/described";
import { inventoryHost } from "../../ssh/inventoryHost";
import type { Remote } from "../../ssh/remote";
import { AGE_LIMIT_ADVICE } from "../connectionAge";
import { LAST_REQUESTS_SECONDS } from "../forwarding";
import { type HaproxySetup, portsByUse, readHaproxy, type Resolver, resolverOn } from "../haproxy/haproxySetup";
import { tryReadyz } from "../haproxy/readyzCheck";
import { readKeepalived } from "../keepalived/keepalivedSetup";
import { kubeVipGaps } from "../kubeVip/gaps";
import { readKubeVip, servesEndpoint } from "../kubeVip/processes";
import { nodeFinder } from "../serverNodes";
import { balancerGaps, type BalancerSetup, noticeSeconds, unlistedServers, withoutReadyz } from "./balancerGaps";
import { keepalivedGaps } from "./keepalivedGaps";
import { nodeProxyGaps, shutdownGaps } from "./nodeGaps";

const unresolved: Resolver = (name) => name;

/**
 * Finds the settings that would make requests fail during maintenance of an existing cluster. Read-only. A host that
 * cannot be inspected is a gap, too. Empty for clusters that quorate created.
 */
export async function availabilityGaps(remote: Remote, inventory: ClusterInventory): Promise<AvailabilityGap[]> {
    const { hasAvailabilityGaps, remedies } = distributionOf(inventory);
    if (!hasAvailabilityGaps) return [];
    const { address, port } = inventory.endpoint;
    const unknown: AvailabilityGap[] = [];
    const inspect = <T>(host: InventoryHost, read: () => Promise<T>): Promise<T[]> =>
        read().then(
            (found) => [found],
            (error: unknown) => {
                const problem = `its settings are unknown (${errorLine(error)})`;
                const next = "check the host, then run `quorate doctor`";
                if (!unknown.some(({ hosts }) => hosts.includes(host.name)))
                    unknown.push({ id: "unknown", hosts: [host.name], affects: [host.name], problem, edits: [], next });
                return [];
            },
        );
    const controlPlanes = inventoryHosts(inventory, "control-plane");
    // Only one worker is inspected, because workers are set up alike.
    const readingNodes = [...controlPlanes, ...inventoryHosts(inventory, "worker").slice(0, 1)].map((host) =>
        inspect(host, async () => ({ host, node: await describedBy(remote, host, SHOW_NODE, "inspecting the node") })),
    );
    const readingBalancers = inventory.loadBalancers
        .filter((balancer) => balancer.kind === "hand-written")
        .map((balancer) => {
            const host = inventoryHost(inventory, balancer.host);
            return inspect(host, async (): Promise<BalancerSetup> => {
                const haproxy = await readHaproxy(remote, host, port);
                // Slow DNS must not hide the other gaps.
                const resolve = haproxy ? await resolverOn(remote, host, haproxy).catch(() => unresolved) : unresolved;
                const readyz = await tryReadyz(
                    remote,
                    host,
                    haproxy,
                    haproxy ? withoutReadyz(balancer, haproxy) : [],
                    resolve,
                );
                return { balancer, haproxy, resolve, readyz, keepalived: await readKeepalived(remote, host, address) };
            });
        });
    const isUnknown = inventory.endpoint.kind === "external" && settableBalancers(inventory).length === 0;
    const mayRunKeepalived =
        isUnknown || inventory.endpoint.kind === "keepalived"
            ? new Set([...controlPlanes, ...inventoryBalancers(inventory)])
            : [];
    const readingKeepalived = [...mayRunKeepalived].map((host) =>
        inspect(host, async () => ({ host, setup: await readKeepalived(remote, host, address) })),
    );
    const readingProxies = nodeProxyGaps(remote, inventory, inspect);
    const keepalived = (await Promise.all(readingKeepalived)).flat();
    const nodes = (await Promise.all(readingNodes)).flat();
    const balancers = (await Promise.all(readingBalancers)).flat();
    const findNodes = nodeFinder(remote, inventoryNodes(inventory), address, () => []);
    const unlisted = await Promise.all(
        balancers.map((setup) => unlistedServers(setup, inventoryNodes(inventory), findNodes)),
    );
    const readingBusy = balancers.map(({ balancer, haproxy }) => {
        const host = inventoryHost(inventory, balancer.host);
        return inspect(host, () => busyConnectionGaps(remote, host, balancer, haproxy));
    });
    const busy = (await Promise.all(readingBusy)).flat(2);
    const notice = Math.max(0, ...balancers.map(noticeSeconds));
    const route = await readApiRoute(remote, inventory);
    const names = controlPlanes.map(({ name }) => name);
    const readingKubeVip = nodes
        .filter(({ node }) => node.has("kube-vip"))
        .map(({ host }) => inspect(host, () => readKubeVip(remote, host)));
    const kubeVips = (await Promise.all(readingKubeVip)).flat(2);
    return merged([
        ...(kubeVips.some((each) => servesEndpoint(each, inventory.endpoint)) || keepalived.some(({ setup }) => setup)
            ? []
            : endpointGaps(inventory, names, route)),
        ...kubeVips.flatMap((each) => kubeVipGaps(each, inventory)),
        ...keepalivedGaps(inventory, keepalived),
        ...balancerGaps(balancers),
        ...unlisted.flat(),
        ...busy,
        ...(await readingProxies),
        ...nodes.flatMap(({ host, node }) => shutdownGaps(host.name, node, notice, remedies)),
        ...unknown,
    ]);
}

function endpointGaps(
    inventory: ClusterInventory,
    controlPlanes: readonly string[],
    route: ApiRoute,
): AvailabilityGap[] {
    const { endpoint, loadBalancers, balancerHook, hosts } = inventory;
    if (endpoint.kind !== "external" || balancerHook !== undefined || route === "round-robin") return [];
    const gap = (id: string, affects: readonly string[], problem: string, next: string) => [
        { id, hosts: [], affects, problem, edits: [], next },
    ];
    const only = hosts.find(({ address }) => address === endpoint.address)?.name;
    if (only !== undefined) {
        const problem = `the endpoint is the address of ${only}, so API clients that use it fail while that host is down`;
        if (route === "endpoint")
            return gap("single-endpoint", [only], problem, "serve the endpoint with a VIP or a load balancer");
        const next = "keep the proxy, and give external clients a load balancer or a DNS name for all control planes";
        return gap("single-endpoint", [only], `${problem}; workers use their node-local proxy instead`, next);
    }
    if (loadBalancers.length > 0) {
        const problem = `no keepalived manages ${endpoint.address}, so quorate cannot move it, and requests fail when its owner reboots`;
        const affects = loadBalancers.map(({ host }) => host);
        return gap("vip-move", affects, problem, "move the address with --hook-before, or manage it with keepalived");
    }
    return gap(
        "unknown-balancer",
        controlPlanes,
        `the cluster file has no load balancer for ${endpoint.address}:${endpoint.port}, so quorate cannot drain API servers: requests on open connections fail when one stops`,
        "run `quorate discover` with --balancer for each host that runs HAProxy or keepalived, or set balancers.balancerHook in the cluster file",
    );
}

/** Merges the gaps of hosts that need the same change. */
function merged(gaps: readonly AvailabilityGap[]): AvailabilityGap[] {
    const groups = Map.groupBy(gaps, (gap) => JSON.stringify({ ...gap, hosts: [], affects: [] }));
    return [...groups.values()].flatMap((group) => {
        const all = (key: "hosts" | "affects") => [...new Set(group.flatMap((gap) => gap[key]))];
        return group.slice(0, 1).map((gap) => ({ ...gap, hosts: all("hosts"), affects: all("affects") }));
    });
}

/**
 * Reports the ports in `tcp` mode whose connections outlast a run's wait, as the running HAProxy has them now. Without an admin
 * socket their age is unknown, which is a gap of its own.
 */
async function busyConnectionGaps(
    remote: Remote,
    host: InventoryHost,
    balancer: InventoryHandWritten,
    haproxy: HaproxySetup | undefined,
): Promise<AvailabilityGap[]> {
    const ports = haproxy ? portsByUse(haproxy, balancer).tcpPorts : [];
    if (haproxy?.adminSocket === undefined || ports.length === 0) return [];
    const script = busyConnectionsScript(haproxy.adminSocket, ports, LAST_REQUESTS_SECONDS);
    const busy = (await describedBy(remote, host, script, "counting long-lived connections")).values("busy");
    return busy.toSorted().map((line) => {
        const [port, count] = line.split(" ").map(Number);
        const backends = balancer.frontends.filter((each) => each.port === port).map(({ backend }) => backend);
        const nodes = balancer.backends
            .filter(({ name }) => backends.includes(name))
            .flatMap(({ servers }) => servers.map(({ name }) => name));
        const connections = count === 1 ? "1 busy connection" : `${count} busy connections`;
        const cause = nodes.length > 0 ? "a move of the VIP, or the drain of an ingress host," : "a move of the VIP";
        return {
            id: "connection-age",
            hosts: [balancer.host],
            affects: [balancer.host, ...nodes],
            problem:
                `port ${port} has ${connections} older than ${LAST_REQUESTS_SECONDS}s; HAProxy cannot ask a client ` +
                `to leave in tcp mode, so ${cause} cuts such a connection with its requests`,
            edits: [],
            next: AGE_LIMIT_ADVICE,
        };
    });
}
