import {
    type ClusterConfig,
    type HostConfig,
    balancerHosts,
    etcdHosts,
    hostsWithRole,
    ingressHosts,
} from "../../model/clusterConfig";
import { isInService } from "../../model/hosts";
import { PORTS, STATUS_PORT, programPorts } from "../../model/ports";
import { frontends } from "../loadBalancer/haproxyConfig";

/** Every TCP port that the cluster listens on, on one host. */
export function listeningPorts(config: ClusterConfig, host: HostConfig): readonly number[] {
    return distinct([...programPorts(config, host), ...servedPorts(config, host)]);
}

/** What clients of the cluster dial: a balancer's frontends; on hosts with the ingress proxy, what the balancers send to. */
export function servedPorts(config: ClusterConfig, host: HostConfig): readonly number[] {
    const balanced = balancerHosts(config).includes(host) ? frontends(config).map(({ port }) => port) : [];
    return distinct([...balanced, ...ingressPorts(config, host)]);
}

function ingressPorts(config: ClusterConfig, host: HostConfig): readonly number[] {
    if (!ingressHosts(config).includes(host)) return [];
    return config.endpoint.ingress.map(({ port, targetPort }) => targetPort ?? port);
}

/** Another host, and the ports of it that a host cannot do without. */
export interface Peer {
    readonly host: HostConfig;
    readonly ports: readonly number[];
}

/** A cluster may have hundreds of workers; a packet filter that is in the way is seen with a few. */
const WORKER_SAMPLE = 5;
const INGRESS_SAMPLE = 10;

/**
 * The hosts that one host must reach, with the ports: members of etcd each other, control planes etcd, each other's API server
 * and every kubelet, workers the API, balancers their servers. Of many alike only the first few, so that the number of dials
 * stays small.
 */
export function peers(config: ClusterConfig, host: HostConfig): readonly Peer[] {
    const controlPlanes = hostsWithRole(config, "control-plane");
    const balancers = balancerHosts(config).map((other) => ({
        host: other,
        ports: [config.endpoint.port, STATUS_PORT],
    }));
    const members = (...ports: readonly number[]) => etcdHosts(config).map((other) => ({ host: other, ports }));
    const apiServers = controlPlanes.map((other) => ({ host: other, ports: [PORTS.apiServer] }));
    const others = [
        ...when(balancerHosts(config).includes(host), () => [...apiServers, ...ingressPeers(config)]),
        ...when(etcdHosts(config).includes(host), () => members(PORTS.etcdClient, PORTS.etcdPeer)),
        ...when(host.role === "control-plane", () => [
            ...members(PORTS.etcdClient),
            ...controlPlanes.map((other) => ({ host: other, ports: [PORTS.apiServer, PORTS.kubelet] })),
            ...hostsWithRole(config, "worker")
                .slice(0, WORKER_SAMPLE)
                .map((other) => ({ host: other, ports: [PORTS.kubelet] })),
            ...balancers,
        ]),
        ...when(host.role === "worker", () => [...apiServers, ...balancers]),
    ];
    return joined(others.filter((peer) => peer.host.name !== host.name && isInService(peer.host)));
}

function when(applies: boolean, some: () => readonly Peer[]): readonly Peer[] {
    return applies ? some() : [];
}

function ingressPeers(config: ClusterConfig): readonly Peer[] {
    const some = ingressHosts(config).slice(0, INGRESS_SAMPLE);
    return some.map((host) => ({ host, ports: ingressPorts(config, host) }));
}

/** One entry a host. */
function joined(all: readonly Peer[]): readonly Peer[] {
    const ports = new Map<HostConfig, readonly number[]>();
    for (const peer of all) ports.set(peer.host, distinct([...(ports.get(peer.host) ?? []), ...peer.ports]));
    return [...ports].map(([host, wanted]) => ({ host, ports: wanted })).filter((peer) => peer.ports.length > 0);
}

function distinct(ports: readonly number[]): readonly number[] {
    return [...new Set(ports)];
}
