import type { ClusterConfig } from "../../model/clusterConfig";
import { localServer, podKubeconfig } from "../localBalancer/podKubeconfig";
import { accessObjects, daemonSet } from "./addonObjects";

const labels = { "app.kubernetes.io/name": "flannel" };

const SETTINGS = "/etc/kube-flannel";
const KUBECONFIG = "kubeconfig.conf";

/**
 * flannel as a DaemonSet. It reaches the API through the endpoint or the node-local load balancer. It avoids the
 * Service address, which kube-proxy programs later, so flannel would wait in a backoff (TRAPS 68).
 */
export function flannelObjects(config: ClusterConfig): readonly object[] {
    const { endpoint, network, versions } = config;
    const backend = network.mode === "vxlan" ? { Type: "vxlan" } : { Type: "host-gw" };
    const metadata = { name: "flannel", namespace: "kube-system", labels };
    return [
        ...accessObjects(metadata, "flannel", [
            { apiGroups: [""], resources: ["pods"], verbs: ["get"] },
            { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch"] },
            { apiGroups: [""], resources: ["nodes/status"], verbs: ["patch"] },
        ]),
        {
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata,
            data: {
                "net-conf.json": JSON.stringify({
                    Network: network.pods.toString(),
                    EnableNFTables: true,
                    Backend: backend,
                }),
                ...(endpoint.localBalancer && { [KUBECONFIG]: podKubeconfig(localServer(config)) }),
            },
        },
        daemonSet(metadata, labels, podSpec(endpoint, versions.flannel.toString())),
    ];
}

function podSpec(endpoint: ClusterConfig["endpoint"], version: string) {
    return {
        hostNetwork: true,
        serviceAccountName: "flannel",
        priorityClassName: "system-node-critical",
        tolerations: [{ operator: "Exists" }],
        containers: [
            {
                name: "flannel",
                image: `ghcr.io/flannel-io/flannel:${version}`,
                command: ["/opt/bin/flanneld"],
                args: [
                    ...["--ip-masq", "--kube-subnet-mgr", "--iface=$(HOST_IP)"],
                    ...(endpoint.localBalancer ? [`--kubeconfig-file=${SETTINGS}/${KUBECONFIG}`] : []),
                ],
                resources: { requests: { cpu: "50m", memory: "50Mi" } },
                securityContext: { privileged: false, capabilities: { add: ["NET_ADMIN", "NET_RAW"] } },
                env: [
                    { name: "KUBERNETES_SERVICE_HOST", value: endpoint.address },
                    { name: "KUBERNETES_SERVICE_PORT", value: String(endpoint.port) },
                    { name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
                    { name: "POD_NAMESPACE", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } },
                    { name: "HOST_IP", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } },
                    { name: "EVENT_QUEUE_DEPTH", value: "5000" },
                ],
                volumeMounts: [
                    { name: "run", mountPath: "/run/flannel" },
                    { name: "config", mountPath: SETTINGS },
                ],
            },
        ],
        volumes: [
            { name: "run", hostPath: { path: "/run/flannel", type: "DirectoryOrCreate" } },
            { name: "config", configMap: { name: "flannel" } },
        ],
    };
}
