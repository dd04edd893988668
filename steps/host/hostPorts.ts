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

/** The ports that serve client traffic: a load balancer's frontends, and an ingress host's backend ports. */
export function servedPorts(config: ClusterConfig, host: HostConfig): readonly number[] {
    const balanced = balancerHosts(config).includes(host) ? frontends(config).map(({ port }) => port) : [];
    return distinct([...balanced, ...ingressPorts(config, host)]);
}

function ingressPorts(config: ClusterConfig, host: HostConfig): readonly number[] {
    if (!ingressHosts(config).includes(host)) return [];
    return config.endpoint.ingress.map(({ port, targetPort }) => targetPort ?? port);
}

/** Another host, and the ports that must be reachable on it. */
export interface Peer {
    readonly host: HostConfig;
    readonly ports: readonly number[];
}

/** A cluster may have hundreds of workers, but a few are enough to detect a firewall. */
const WORKER_SAMPLE = 5;
const INGRESS_SAMPLE = 10;

/**
 * The hosts and ports that one host must reach. etcd members reach each other; control planes reach etcd, each other's
 * API server and every kubelet; workers reach the API; load balancers reach their servers. Large groups are sampled, to
 * limit the number of connections.
 */
export function peers(config: ClusterConfig, host: HostConfig): readonly Peer[] {
    const controlPlanes = hostsWithRole(config, "control-plane");
    const balancers = balancerHosts(config).map((other) => ({
        host: other,
        ports: [config.endpoint.port, STATUS_PORT],
    }));
    const members = (...ports: readonly number[]) => etcdHosts(config).map((other) => ({ host: other, ports }));
    const apiServers = controlPlanes.map((other) => ({ host: other, ports: [PORTS.apiServer] }));
    const workers = hostsWithRole(config, "worker").slice(0, WORKER_SAMPLE);
    const ofControlPlane = [
        ...members(PORTS.etcdClient),
        ...controlPlanes.map((other) => ({ host: other, ports: [PORTS.apiServer, PORTS.kubelet] })),
        ...workers.map((other) => ({ host: other, ports: [PORTS.kubelet] })),
    ];
    const others = [
        ...(balancerHosts(config).includes(host) ? [...apiServers, ...ingressPeers(config)] : []),
        ...(etcdHosts(config).includes(host) ? members(PORTS.etcdClient, PORTS.etcdPeer) : []),
        ...(host.role === "control-plane" ? [...ofControlPlane, ...balancers] : []),
        ...(host.role === "worker" ? [...apiServers, ...balancers] : []),
    ];
    return joined(others.filter((peer) => peer.host.name !== host.name && isInService(peer.host)));
}

function ingressPeers(config: ClusterConfig): readonly Peer[] {
    const some = ingressHosts(config).slice(0, INGRESS_SAMPLE);
    return some.map((host) => ({ host, ports: ingressPorts(config, host) }));
}

/** Merges the entries of each host. */
function joined(all: readonly Peer[]): readonly Peer[] {
    const ports = new Map<HostConfig, readonly number[]>();
    for (const peer of all) ports.set(peer.host, distinct([...(ports.get(peer.host) ?? []), ...peer.ports]));
    return [...ports].map(([host, wanted]) => ({ host, ports: wanted })).filter((peer) => peer.ports.length > 0);
}

function distinct(ports: readonly number[]): readonly number[] {
    return [...new Set(ports)];
}
