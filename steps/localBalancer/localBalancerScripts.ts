import { createHash } from "node:crypto";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { RESTART_GATE } from "../restartGate";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { type HostScript, loadScript } from "../hostScript";
import { yamlDocuments } from "../yaml";
import { endSessionsFile } from "../loadBalancer/endSessions";
import { CHROOT } from "../loadBalancer/haproxyConfig";
import { ENSURE_HAPROXY } from "../loadBalancer/reloadHaproxy";
import { LOCAL_END_SESSIONS, renderLocalBalancerConfig } from "./localBalancerConfig";
import {
    LOCAL_ADMIN_SOCKET,
    LOCAL_BALANCER_CONFIG,
    LOCAL_BALANCER_UNIT,
    LOCAL_BALANCER_UNIT_FILE,
} from "./localBalancerUnit";
import { localServer, podKubeconfig, type Server } from "./podKubeconfig";

const UNIT = `${LOCAL_BALANCER_UNIT}.service`;
const UNIT_PATH = `/etc/systemd/system/${UNIT}`;

/** Where the configuration is staged until HAProxy has validated it. */
const RENDERED = "/etc/haproxy/quorate/local-balancer.cfg";

/** Records the server that kubelet used before. */
const FORMER = "/var/lib/quorate/kubelet-server";

/** The manifest that last set kube-proxy's server, and its field manager. */
export const PROXY_SERVER = { manifest: `${SETTINGS_DIRECTORY}/kube-proxy.yaml`, manager: "quorate-kube-proxy" };

const scripts = (...names: readonly string[]) => names.map((name) => loadScript(__dirname, name)).join("\n");

/** The step that starts a node-local load balancer, or updates its API servers without closing connections. */
export function renderLocalBalancer(host: HostConfig, config: ClusterConfig): HostScript {
    return {
        step: "local-balancer",
        hasBaseline: true,
        settings: {
            unit: UNIT,
            rendered: RENDERED,
            config: LOCAL_BALANCER_CONFIG,
            chroot: CHROOT,
            admin_socket: LOCAL_ADMIN_SOCKET,
            end_sessions: LOCAL_END_SESSIONS,
        },
        prelude: `${RESTART_GATE}keep_previous "$unit" "/etc/systemd/system/$unit" "$rendered" "$config" "$end_sessions"`,
        files: [
            endSessionsFile(LOCAL_END_SESSIONS),
            { path: RENDERED, mode: "0644", content: renderLocalBalancerConfig(host, config) },
            { path: UNIT_PATH, mode: "0644", content: LOCAL_BALANCER_UNIT_FILE },
        ],
        body: [ENSURE_HAPROXY, scripts("localBalancer.sh")].join("\n"),
    };
}

/**
 * The step that points kubelet at its node-local load balancer. The node must have joined, and the load balancer must
 * be serving.
 */
export function renderKubeletServer(config: ClusterConfig): HostScript {
    const { server, "tls-server-name": name } = localServer(config);
    return {
        step: "kubelet-server",
        settings: { former: FORMER, server, server_name: name },
        body: RESTART_GATE + scripts("dial.sh", "kubeletServer.sh"),
    };
}

/** Undoes both steps. kube-proxy must already use another server. */
export function renderEndLocalBalancer(config: ClusterConfig): HostScript {
    const { server } = localServer(config);
    return {
        step: "end-local-balancer",
        settings: { former: FORMER, server, unit_file: UNIT_PATH, config: LOCAL_BALANCER_CONFIG, rendered: RENDERED },
        body: RESTART_GATE + scripts("dial.sh", "endLocalBalancer.sh"),
    };
}

/** The step that points kube-proxy at the node-local load balancer, which must be serving on every node. */
export function renderProxyServer(config: ClusterConfig): HostScript {
    return proxyServer(localServer(config));
}

/** The step that points kube-proxy back at the endpoint, as kubeadm configures it. */
export function renderFormerProxyServer({ endpoint }: ClusterConfig): HostScript {
    return proxyServer({ server: `https://${endpoint.address}:${endpoint.port}` });
}

function proxyServer(server: Server): HostScript {
    return {
        step: "proxy-server",
        settings: PROXY_SERVER,
        files: [
            { path: PROXY_SERVER.manifest, mode: "0600", content: yamlDocuments(proxyObjects(podKubeconfig(server))) },
        ],
        body: scripts("proxyServer.sh"),
    };
}

/** The fields that differ from kubeadm's objects. A changed annotation recreates the pods. */
function proxyObjects(kubeconfig: string): readonly object[] {
    const metadata = { name: "kube-proxy", namespace: "kube-system" };
    const digest = createHash("sha256").update(kubeconfig).digest("hex").slice(0, 16);
    return [
        { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "kubeconfig.conf": kubeconfig } },
        {
            apiVersion: "apps/v1",
            kind: "DaemonSet",
            metadata,
            spec: {
                updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: "10%" } },
                template: { metadata: { annotations: { "quorate/kubeconfig": digest } } },
            },
        },
    ];
}
