import type { ClusterConfig, HostConfig } from "./clusterFields";
import { balancerRole, etcdRole, isNode } from "./hosts";

/** The fixed ports of the Kubernetes components and etcd. HAProxy's frontend ports are configurable. */
export const PORTS = {
    apiServer: 6443,
    etcdClient: 2379,
    etcdPeer: 2380,
    etcdMetrics: 2381,
    kubelet: 10250,
    kubeletHealth: 10248,
    controllerManager: 10257,
    scheduler: 10259,
    proxyMetrics: 10249,
    proxyHealth: 10256,
} as const;

/** HAProxy's health and metrics endpoint. keepalived polls it, and monitoring may scrape it. */
export const STATUS_PORT = 8404;

/**
 * The ports that the cluster's components use on one host, without load balancer frontends and the ingress controller.
 */
export function programPorts(config: ClusterConfig, host: HostConfig): readonly number[] {
    const when = (runs: boolean, ports: readonly number[]) => (runs ? ports : []);
    const isControlPlane = host.role === "control-plane";
    return [
        ...when(host.role === balancerRole(config), [STATUS_PORT]),
        ...when(isControlPlane, [PORTS.apiServer]),
        ...when(host.role === etcdRole(config), [PORTS.etcdClient, PORTS.etcdPeer, PORTS.etcdMetrics]),
        ...when(isControlPlane, [PORTS.controllerManager, PORTS.scheduler]),
        ...when(isNode(host), [PORTS.kubelet, PORTS.kubeletHealth, PORTS.proxyMetrics, PORTS.proxyHealth]),
        ...when(isNode(host) && config.endpoint.localBalancer, [config.endpoint.localBalancerPort]),
    ];
}
