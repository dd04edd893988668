import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { endSessionsLines } from "../loadBalancer/endSessions";
import {
    type Backend,
    apiBackend,
    renderDefaults,
    renderGlobal,
    renderProxy,
    renderSections,
} from "../loadBalancer/haproxyConfig";
import { LOCAL_ADMIN_SOCKET } from "./localBalancerUnit";

export const LOOPBACK = "127.0.0.1";

export const LOCAL_END_SESSIONS = "/etc/haproxy/quorate/endLocalSessions.lua";

/** Small limits, because it serves only the node's own components: kubelet, kube-proxy and the pod network. */
const LIMITS = ["nbthread 1", "maxconn 1000"];

/**
 * The configuration of a node-local load balancer: only the API, only on loopback, with the same checks as the main
 * ones.
 */
export function renderLocalBalancerConfig(host: HostConfig, config: ClusterConfig): string {
    const { apiCheck, localBalancerPort } = config.endpoint;
    const frontend = { name: "k8s-api", address: LOOPBACK, port: localBalancerPort, backend: preferring(host, config) };
    return renderSections([
        renderGlobal(LOCAL_ADMIN_SOCKET, [...endSessionsLines(LOCAL_END_SESSIONS, config.endpoint), ...LIMITS]),
        renderDefaults(config.endpoint),
        renderProxy(frontend, apiCheck),
    ]);
}

/**
 * A control plane prefers its own API server, which during an upgrade is never older than its kubelet (KEP-4471). The
 * others are backups.
 */
function preferring(host: HostConfig, config: ClusterConfig): Backend {
    const backend = apiBackend(config);
    if (host.role !== "control-plane") return backend;
    const servers = backend.servers.map((server) => (server.name === host.name ? server : { ...server, backup: true }));
    return { ...backend, servers };
}
