import pLimit from "p-limit";
import {
    balancersSchema,
    type FileBackend,
    type FileBalancers,
    type FileHaproxy,
} from "../../model/clusterFileBalancers";
import { ConfigError, keyPath } from "../../model/configError";
import { layoutOf } from "../../model/hostLayout";
import {
    type ClusterInventory,
    hasApiServer,
    type InventoryHost,
    inventoryHosts,
    inventoryNodes,
} from "../../model/inventory";
import type { Supervisor } from "../adapters/host/described";
import {
    backendsOf,
    bindsOf,
    configuredServers,
    type EnabledServer,
    enabledServers,
    frontendsOf,
    type HaproxySetup,
    hostHeaderOf,
    leadsTo,
    readHaproxy,
    readsHttp,
    resolverOn,
    type Section,
} from "../adapters/loadBalancers/haproxy/haproxySetup";
import { nodeFinder, type NodeFinder } from "../adapters/loadBalancers/serverNodes";
import { readKeepalived } from "../adapters/loadBalancers/keepalived/keepalivedSetup";
import { readKubeVip, servesEndpoint } from "../adapters/loadBalancers/kubeVip/processes";
import type { Remote, RemoteHost } from "../adapters/ssh/remote";
import { discoverKeepalived } from "../adapters/loadBalancers/keepalived/withoutHaproxy";

// Discovers the HAProxy, keepalived and kube-vip setup in front of an existing cluster, for its cluster file.

const PARALLEL = 20;

type ControlPlane = Pick<InventoryHost, "name" | "layout">;
type Endpoint = Pick<ClusterInventory["endpoint"], "address" | "port">;

/** A host; one without a role counts as a node. */
type Host = RemoteHost & { readonly role?: string };

/** The `balancers` of a cluster file; undefined if the cluster has none. @throws as {@link discoverBalancers} does */
export async function balancersOf(remote: Remote, inventory: ClusterInventory): Promise<FileBalancers | undefined> {
    const hosts = inventory.hosts.filter(({ role }) => role !== "etcd");
    const found = await discoverBalancers(
        remote,
        hosts,
        inventoryHosts(inventory, "control-plane"),
        inventory.endpoint,
    );
    return found.haproxy.length === 0 && !found.keepalived ? undefined : found;
}

/**
 * Finds each HAProxy that serves the endpoint, and the keepalived on its host. If there is no HAProxy, looks for a
 * standalone keepalived. Changes nothing.
 * @param hosts the nodes, with their node addresses, and any separate load balancer hosts
 * @returns the `balancers` of a cluster file; `haproxy` is empty if there is none
 * @throws RemoteError if a host cannot be inspected; ConfigError for a name that is not safe to use
 */
export async function discoverBalancers(
    remote: Remote,
    hosts: readonly Host[],
    controlPlanes: readonly ControlPlane[],
    endpoint: Endpoint,
): Promise<FileBalancers> {
    const nodes = hosts.filter(({ role }) => role !== "load-balancer" && role !== "etcd");
    const findNodes = nodeFinder(remote, nodes, endpoint.address);
    const cluster = { nodes, findNodes, controlPlanes, endpoint };
    const found = await pLimit(PARALLEL).map(hosts, (host) => discoverOn(remote, host, cluster));
    const alike = Map.groupBy(found.flat(), (each) => JSON.stringify({ ...each, hosts: [] }));
    const haproxy = [...alike.values()].map((group) => ({ ...group[0], hosts: group.flatMap(({ hosts }) => hosts) }));
    const keepalived = haproxy.length > 0 ? [] : await discoverKeepalived(remote, hosts, endpoint);
    const parsed = balancersSchema.safeParse({ haproxy, ...(keepalived.length > 0 && { keepalived }) });
    if (parsed.success) return parsed.data;
    const problems = parsed.error.issues.map(({ path, message }) => ({ path: keyPath(path), message }));
    throw new ConfigError("load balancers", problems);
}

/** Which addresses of kube-vip quorate can move; undefined if none. @throws RemoteError */
export async function discoverKubeVip(
    remote: Remote,
    inventory: ClusterInventory,
): Promise<ClusterInventory["kubeVip"]> {
    const found = await pLimit(PARALLEL).map(inventoryNodes(inventory), (host) => readKubeVip(remote, host));
    const movable = found.flat().filter(({ unsupported }) => unsupported === undefined);
    const controlPlane = movable.some(
        (each) => hasApiServer(inventory, each.host) && servesEndpoint(each, inventory.endpoint),
    );
    const services = movable.some(({ servesServices }) => servesServices);
    return controlPlane || services ? { controlPlane, services } : undefined;
}

interface Cluster {
    readonly findNodes: NodeFinder;
    readonly nodes: readonly RemoteHost[];
    readonly controlPlanes: readonly ControlPlane[];
    readonly endpoint: Endpoint;
}

async function discoverOn(remote: Remote, host: RemoteHost, cluster: Cluster): Promise<FileHaproxy[]> {
    const { address, port } = cluster.endpoint;
    const haproxy = await readHaproxy(remote, host, port);
    if (haproxy === undefined) return [];
    const addresses = haproxy.listeners.filter((each) => each.port === port).map((each) => each.host);
    // A node-local proxy listens on loopback only.
    if (!addresses.some((bound) => bound === "" || bound === address)) return [];
    const backends = await fileBackends(remote, host, haproxy, cluster);
    if (!backends.some(({ purpose, ports }) => purpose === "api" && ports.includes(port))) return [];
    const keepalived = await readKeepalived(remote, host, address);
    const unitOf = (supervisor: Supervisor) => (supervisor.kind === "unit" ? { unit: supervisor.unit } : {});
    return [
        {
            hosts: [host.name],
            ...unitOf(haproxy.supervisor),
            ...(keepalived && {
                keepalived: { ...unitOf(keepalived.supervisor), advertIntervalMs: keepalived.advertIntervalMs },
            }),
            ...(!addresses.some((bound) => bound === "" || bound === host.address) && { bindsVirtualIp: true }),
            backends,
        },
    ];
}

type NodeServer = EnabledServer & { readonly node: string; readonly port: number };

/** The backends that have a node among their servers. */
async function fileBackends(
    remote: Remote,
    host: RemoteHost,
    haproxy: HaproxySetup,
    cluster: Cluster,
): Promise<FileBackend[]> {
    const resolve = await resolverOn(remote, host, haproxy);
    const all = backendsOf(haproxy).map((section) => {
        const frontends = frontendsOf(haproxy).filter((frontend) => leadsTo(frontend, section));
        const ports = [...new Set(frontends.flatMap(bindsOf).map(({ port }) => port))].sort((a, b) => a - b);
        const [first, ...others] = new Set(frontends.map((frontend) => hostHeaderOf(frontend, section)));
        const hostHeader = others.length === 0 ? first : undefined;
        return { section, ports, hostHeader, servers: enabledServers(section, resolve) };
    });
    const nodes = await cluster.findNodes(all.flatMap(({ servers }) => servers.map(({ address }) => address)));
    // Without an admin socket, only the configuration file is known, where a variable may hide a frontend's port.
    const hidden = all.some(({ ports }) => ports.includes(cluster.endpoint.port)) ? [] : [cluster.endpoint.port];
    return all.flatMap(({ section, ports, hostHeader, servers }): FileBackend[] => {
        const own = servers.flatMap(({ port = ports[0], ...server }): NodeServer[] => {
            const isLocal = /^(127\.0\.|::1$)/.test(server.address) && isApiServer(cluster, host.name, port);
            const node = nodes.get(server.address) ?? (isLocal ? host.name : undefined);
            return node === undefined || port === undefined ? [] : [{ ...server, node, port }];
        });
        const apiPorts = ports.length === 0 ? hidden : ports;
        // Some servers of this backend cannot be read until the operator gives HAProxy an admin socket.
        const isUnread = section.servers === undefined && servers.length < configuredServers(section).length;
        if (own.length === 0 && !(isUnread && apiPorts.includes(cluster.endpoint.port))) return [];
        const [{ name }, listed] = [section, serverEntries(own, cluster)];
        if (own.every(({ node, port }) => isApiServer(cluster, node, port)))
            return [{ name, purpose: "api", ports: apiPorts, ...listed }];
        const probe = probeOf(section, ports, own[0]?.options ?? []);
        return [
            { name, purpose: "ingress", ports, ...(probe && { probe }), ...(hostHeader && { hostHeader }), ...listed },
        ];
    });
}

function isApiServer({ controlPlanes }: Cluster, node: string, port: number | undefined): boolean {
    return controlPlanes.some((each) => each.name === node && layoutOf(each).apiPort === port);
}

function serverEntries(servers: readonly NodeServer[], { nodes }: Cluster): Pick<FileBackend, "servers" | "addresses"> {
    const others = [...Map.groupBy(servers, ({ node }) => node)]
        .map(([node, own]): [string, string[]] => [node, [...new Set(own.map(({ address }) => address))]])
        .filter(([node, addresses]) => addresses.join() !== nodes.find(({ name }) => name === node)?.address);
    return {
        servers: Object.fromEntries(servers.map(({ node, port }) => [node, port])),
        ...(others.length > 0 && { addresses: Object.fromEntries(others) }),
    };
}

/** How to probe a backend. Only ports 80 and 443 are probed: any other may lead to anything, such as a database. */
function probeOf(backend: Section, ports: readonly number[], options: readonly string[]): FileBackend["probe"] {
    if (options.some((option) => option.startsWith("send-proxy"))) return undefined;
    if (!ports.includes(80) && !ports.includes(443)) return undefined;
    if (options.includes("ssl")) return "https";
    return readsHttp(backend) || ports.includes(80) ? "http" : "https";
}
