import { type ClusterConfig, type HostConfig, hostsWithRole } from "../../model/clusterConfig";
import { ORDINARY, ORDINARY_NODE_PORT } from "../cluster/ordinaryApplication";
import { labNetwork } from "../topology";
import { WEB_NODE_PORT } from "./application";
import { aptInstall, putFile } from "./hostShell";

const CHECK_SCRIPT = "/etc/keepalived/check_api.sh";

/**
 * Sets up a load balancer with the choices of kubeadm's guide: no admin socket, health checks of /healthz, and a MASTER that takes the
 * VIP back.
 */
export function balancerScript(config: ClusterConfig, host: HostConfig): string {
    const check = `#!/bin/sh\nexec curl --silent --fail --insecure --max-time 2 --output /dev/null https://127.0.0.1:${config.endpoint.port}/healthz`;
    return [
        aptInstall("haproxy", "keepalived", "curl"),
        putFile("/etc/haproxy/haproxy.cfg", renderHaproxy(config)),
        putFile(CHECK_SCRIPT, check, "0755"),
        putFile("/etc/keepalived/keepalived.conf", renderKeepalived(config, host)),
        "systemctl enable haproxy keepalived",
        "systemctl restart haproxy keepalived",
    ].join("\n");
}

/** The API in TCP mode, and the applications' NodePorts on port 80. */
export function renderHaproxy(config: ClusterConfig): string {
    const servers = (role: HostConfig["role"], port: number, options: string) =>
        hostsWithRole(config, role)
            .map(({ name, address }) => `    server ${name} ${address}:${port} ${options}`)
            .join("\n");
    return `global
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

frontend kube_api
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
${servers("control-plane", 6443, "check verify none")}

frontend web
    bind *:80
    use_backend ordinary if { hdr(host) -i ${ORDINARY.host} }
    default_backend web

backend web
    balance roundrobin
    option httpchk GET /healthz
${servers("worker", WEB_NODE_PORT, "check")}

backend ordinary
    balance roundrobin
    option httpchk GET /healthz
${servers("worker", ORDINARY_NODE_PORT, "check")}
`;
}

function renderKeepalived(config: ClusterConfig, host: HostConfig): string {
    const isFirst = hostsWithRole(config, "load-balancer")[0]?.name === host.name;
    return `vrrp_script check_api {
    script "${CHECK_SCRIPT}"
    interval 3
    weight -2
    fall 10
    rise 2
}

vrrp_instance kube_api {
    state ${isFirst ? "MASTER" : "BACKUP"}
    interface ${labNetwork.hostInterface}
    virtual_router_id 51
    priority ${isFirst ? 101 : 100}
    authentication {
        auth_type PASS
        auth_pass lab
    }
    virtual_ipaddress {
        ${config.endpoint.address}
    }
    track_script {
        check_api
    }
}
`;
}
