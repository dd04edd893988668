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

/** Where the configuration lies until HAProxy has agreed to it. */
const RENDERED = "/etc/haproxy/quorate/local-balancer.cfg";

/** What a kubelet has dialled before. */
const FORMER = "/var/lib/quorate/kubelet-server";

/** How kube-proxy is told of its server: the file of the last time, and by whose name the API knows the fields. */
export const PROXY_SERVER = { manifest: `${SETTINGS_DIRECTORY}/kube-proxy.yaml`, manager: "quorate-kube-proxy" };

const scripts = (...names: readonly string[]) => names.map((name) => loadScript(__dirname, name)).join("\n");

/** The step that puts a node's own load balancer into service, or tells it of other API servers without cutting a connection. */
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

/** The step after which a node's kubelet dials the node's own load balancer. The node has joined, and that one serves. */
export function renderKubeletServer(config: ClusterConfig): HostScript {
    const { server, "tls-server-name": name } = localServer(config);
    return {
        step: "kubelet-server",
        settings: { former: FORMER, server, server_name: name },
        body: RESTART_GATE + scripts("dial.sh", "kubeletServer.sh"),
    };
}

/** The opposite of both. kube-proxy has been told of another server. */
export function renderEndLocalBalancer(config: ClusterConfig): HostScript {
    const { server } = localServer(config);
    return {
        step: "end-local-balancer",
        settings: { former: FORMER, server, unit_file: UNIT_PATH, config: LOCAL_BALANCER_CONFIG, rendered: RENDERED },
        body: RESTART_GATE + scripts("dial.sh", "endLocalBalancer.sh"),
    };
}

/** The step after which kube-proxy dials it on every node. It serves on all of them. */
export function renderProxyServer(config: ClusterConfig): HostScript {
    return proxyServer(localServer(config));
}

/** The step after which kube-proxy dials the endpoint on every node, as kubeadm has it. */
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

/** Those fields of kubeadm's objects that are not as kubeadm has them; another annotation makes the pods anew. */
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
