import { type ClusterConfig, type HostConfig, hostsWithRole, nodeHosts } from "../../model/clusterConfig";
import { kubectl } from "../cluster/kubectl";
import { ORDINARY, ORDINARY_NODE_PORT } from "../cluster/ordinaryApplication";
import type { KeyPair } from "../cluster/tls";
import { ipv6Address, labNetwork } from "../topology";
import { WEB_NODE_PORT } from "./application";
import { IPV6_FIRST } from "./dualStack";
import { aptInstall, putFile } from "./hostShell";
import { keepalivedScript } from "./keepalived";

const SERVICES = [
    { namespace: "default", name: "web", nodePort: WEB_NODE_PORT, healthCheckNodePort: 30082 },
    { ...ORDINARY, nodePort: ORDINARY_NODE_PORT, healthCheckNodePort: 30083 },
];

const CERTIFICATE = "/etc/haproxy/lab.pem";

const DEFAULTS = `global
    log stdout format raw local0 notice
    maxconn 4000

defaults
    mode http
    log global
    option http-server-close
    option redispatch
    retries 1
    timeout connect 5s
    timeout client 35s
    timeout server 35s
    timeout http-keep-alive 10s
    timeout check 10s
`;

/**
 * Sets up a load balancer with the choices of kubeadm's guide: no admin socket, and health checks of /healthz. It terminates TLS.
 * @param isDualStack it then reaches the applications over IPv4 on one worker, and over IPv6 on the other
 */
export function balancerScript(
    config: ClusterConfig,
    host: HostConfig,
    certificate: KeyPair,
    isDualStack = false,
): string {
    const isFirst = hostsWithRole(config, "load-balancer")[0]?.name === host.name;
    const sections = [
        DEFAULTS,
        ...(balancesApi(config) ? [renderApi(config)] : []),
        ...renderApplications(config, isDualStack),
    ];
    return [
        aptInstall("haproxy"),
        putFile(CERTIFICATE, Object.values(certificate).join(""), "0600"),
        putFile("/etc/haproxy/haproxy.cfg", sections.join("\n")),
        "systemctl enable haproxy",
        "systemctl restart haproxy",
        keepalivedScript(labNetwork.virtualAddress, isFirst, balancesApi(config) ? undefined : "http://127.0.0.1"),
    ].join("\n");
}

/**
 * quorate does not know a load balancer that serves only the applications, and cannot drain it. Like a cloud's load balancer, it
 * therefore asks kube-proxy which nodes have a ready pod. This opens the ports for that. Idempotent.
 */
export async function openHealthCheckPorts(config: ClusterConfig): Promise<void> {
    if (balancesApi(config)) return;
    for (const { namespace, name, healthCheckNodePort } of SERVICES) {
        const spec = { type: "LoadBalancer", externalTrafficPolicy: "Local", healthCheckNodePort };
        await kubectl(["--namespace", namespace, "patch", "service", name, "--patch", JSON.stringify({ spec })]);
    }
}

function balancesApi({ endpoint }: ClusterConfig): boolean {
    return endpoint.address === labNetwork.virtualAddress;
}

function renderApi(config: ClusterConfig): string {
    return `frontend kube_api
    bind *:${config.endpoint.port}
    mode tcp
    default_backend kube_api

backend kube_api
    mode tcp
    balance roundrobin
    option httpchk
    http-check connect ssl
    http-check send meth GET uri /healthz
    http-check expect status 200
${servers(hostsWithRole(config, "control-plane"), 6443, "check verify none")}
`;
}

function renderApplications(config: ClusterConfig, isDualStack: boolean): string[] {
    const workers = hostsWithRole(config, "worker").map((host) =>
        isDualStack && host.name === IPV6_FIRST ? { ...host, address: `[${ipv6Address(host.address)}]` } : host,
    );
    const frontend = `frontend web
    bind *:80
    bind *:443 ssl crt ${CERTIFICATE} alpn h2,http/1.1
    use_backend ordinary if { hdr(host) -i ${ORDINARY.host} }
    default_backend web
`;
    const backends = SERVICES.map(({ name, nodePort, healthCheckNodePort }) => {
        const lines = balancesApi(config)
            ? servers(workers, nodePort, "check")
            : servers(nodeHosts(config), nodePort, `check port ${healthCheckNodePort} inter 1s fall 1 rise 1`);
        return `backend ${name}\n    balance roundrobin\n    option httpchk GET /healthz\n${lines}\n`;
    });
    return [frontend, ...backends];
}

function servers(hosts: readonly HostConfig[], port: number, options: string): string {
    return hosts.map(({ name, address }) => `    server ${name} ${address}:${port} ${options}`).join("\n");
}
