import pLimit from "p-limit";
import {
    balancersSchema,
    type FileBackend,
    type FileBalancers,
    type FileHaproxy,
} from "../../model/clusterFileBalancers";
import { ConfigError, keyPath } from "../../model/configError";
import { groupBy } from "../../model/groupBy";
import { type HostLayout, layoutOf } from "../../model/hostLayout";
import type { Supervisor } from "../adapters/host/described";
import {
    backendsOf,
    bindsOf,
    enabledServers,
    frontendsOf,
    type HaproxySetup,
    leadsTo,
    readHaproxy,
    readsHttp,
    type Resolver,
    resolverOn,
    type Section,
} from "../endpoints/haproxy/haproxySetup";
import { readKeepalived } from "../endpoints/keepalived/keepalivedSetup";
import type { Remote, RemoteHost } from "../adapters/ssh/remote";

const PARALLEL = 20;

/** A control plane; its layout has its API server's port. */
export interface ControlPlane {
    readonly name: string;
    readonly layout?: HostLayout | undefined;
}

/** Where clients reach the API. */
export interface Endpoint {
    /** IPv4. */
    readonly address: string;
    readonly port: number;
}

/** A host; one without a role counts as a node. */
type Host = RemoteHost & { readonly role?: string };

/**
 * Finds each HAProxy that serves the endpoint, and the keepalived on its host. Changes nothing.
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
    const limit = pLimit(PARALLEL);
    const nodes = hosts.filter(({ role }) => role !== "load-balancer" && role !== "etcd");
    const found = await Promise.all(
        hosts.map((host) => limit(() => discoverOn(remote, host, { nodes, controlPlanes, endpoint }))),
    );
    const alike = groupBy(found.flat(), (each) => JSON.stringify({ ...each, hosts: [] }));
    const haproxy = [...alike.values()].map((group) => ({ ...group[0], hosts: group.flatMap(({ hosts }) => hosts) }));
    const parsed = balancersSchema.safeParse({ haproxy });
    if (parsed.success) return parsed.data;
    const problems = parsed.error.issues.map(({ path, message }) => ({ path: keyPath(path), message }));
    throw new ConfigError("load balancers", problems);
}

interface Cluster {
    readonly nodes: readonly RemoteHost[];
    readonly controlPlanes: readonly ControlPlane[];
    readonly endpoint: Endpoint;
}

async function discoverOn(remote: Remote, host: RemoteHost, cluster: Cluster): Promise<FileHaproxy[]> {
    const { address, port } = cluster.endpoint;
    const haproxy = await readHaproxy(remote, host, port);
    if (haproxy === undefined) return [];
    const resolve = await resolverOn(remote, host, haproxy);
    const binds = frontendsOf(haproxy).flatMap(bindsOf);
    const addresses = binds.filter((bind) => bind.port === port).map((bind) => resolve(bind.host));
    const backends = backendsOf(haproxy).flatMap((backend) => fileBackend(backend, haproxy, resolve, cluster));
    // A node-local proxy listens on loopback only.
    if (!addresses.some((bound) => bound === "" || bound === address)) return [];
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

/** Nothing for a backend that has no node among its servers. */
function fileBackend(
    backend: Section,
    haproxy: HaproxySetup,
    resolve: Resolver,
    { nodes, controlPlanes }: Cluster,
): FileBackend[] {
    const frontends = frontendsOf(haproxy).filter((frontend) => leadsTo(frontend, backend));
    const ports = [...new Set(frontends.flatMap(bindsOf).map(({ port }) => port))];
    const servers = enabledServers(backend, resolve).flatMap(({ address, port = ports[0], options }) => {
        const node = nodes.find((each) => each.address === address);
        if (node === undefined || port === undefined) return [];
        return [{ name: node.name, port, options }];
    });
    if (servers.length === 0) return [];
    const isApi = servers.every(({ name, port }) =>
        controlPlanes.some((each) => each.name === name && layoutOf(each).apiPort === port),
    );
    const probe = isApi ? undefined : probeOf(backend, ports, servers[0]?.options ?? []);
    return [
        {
            name: backend.name,
            purpose: isApi ? "api" : "ingress",
            ports,
            ...(probe && { probe }),
            servers: Object.fromEntries(servers.map(({ name, port }) => [name, port])),
        },
    ];
}

/** On other ports than those of the web, a backend may lead to anything, such as a database. */
function probeOf(backend: Section, ports: readonly number[], options: readonly string[]): FileBackend["probe"] {
    if (options.some((option) => option.startsWith("send-proxy"))) return undefined;
    if (!ports.includes(80) && !ports.includes(443)) return undefined;
    if (options.includes("ssl")) return "https";
    return readsHttp(backend) || ports.includes(80) ? "http" : "https";
}
