import type { ClusterConfig } from "../../model/clusterConfig";
import { accessObjects, replicatedObjects } from "./addonObjects";
import { corefile } from "./corefile";

const labels = { "k8s-app": "kube-dns" };

/** The cluster DNS address: the tenth of the Service network, as in kubeadm. */
export function dnsAddress(config: { readonly network: Pick<ClusterConfig["network"], "services"> }): string {
    return config.network.services.addressAt(10);
}

/** CoreDNS. A terminating replica keeps serving while it is removed from endpoints. */
export function corednsObjects(config: ClusterConfig): readonly object[] {
    const metadata = { name: "coredns", namespace: "kube-system", labels };
    return [
        ...accessObjects(metadata, "system:coredns", [
            { apiGroups: [""], resources: ["endpoints", "services", "pods", "namespaces"], verbs: ["list", "watch"] },
            { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["list", "watch"] },
        ]),
        { apiVersion: "v1", kind: "ConfigMap", metadata, data: { Corefile: corefile(config) } },
        {
            apiVersion: "v1",
            kind: "Service",
            metadata: {
                name: "kube-dns",
                namespace: "kube-system",
                labels: { ...labels, "kubernetes.io/name": "CoreDNS" },
            },
            spec: {
                clusterIP: dnsAddress(config),
                selector: labels,
                ports: [
                    { name: "dns", port: 53, protocol: "UDP" },
                    { name: "dns-tcp", port: 53, protocol: "TCP" },
                    { name: "metrics", port: 9153, protocol: "TCP" },
                ],
            },
        },
        ...replicatedObjects(config, metadata, labels, podSpec(config), config.dns?.replicas),
    ];
}

function podSpec(config: ClusterConfig) {
    const http = (path: string, port: number) => ({ path, port, scheme: "HTTP" });
    return {
        serviceAccountName: "coredns",
        priorityClassName: "system-cluster-critical",
        dnsPolicy: "Default",
        nodeSelector: { "kubernetes.io/os": "linux" },
        terminationGracePeriodSeconds: 30,
        containers: [
            {
                name: "coredns",
                image: `registry.k8s.io/coredns/coredns:${config.versions.coredns}`,
                args: ["-conf", "/etc/coredns/Corefile"],
                resources: { requests: { cpu: "100m", memory: "70Mi" }, limits: { memory: "170Mi" } },
                ports: [
                    { name: "dns", containerPort: 53, protocol: "UDP" },
                    { name: "dns-tcp", containerPort: 53, protocol: "TCP" },
                    { name: "metrics", containerPort: 9153, protocol: "TCP" },
                ],
                livenessProbe: {
                    httpGet: http("/health", 8080),
                    initialDelaySeconds: 30,
                    timeoutSeconds: 5,
                    failureThreshold: 5,
                },
                readinessProbe: { httpGet: http("/ready", 8181), periodSeconds: 2, timeoutSeconds: 2 },
                securityContext: {
                    allowPrivilegeEscalation: false,
                    readOnlyRootFilesystem: true,
                    capabilities: { add: ["NET_BIND_SERVICE"], drop: ["ALL"] },
                },
                volumeMounts: [{ name: "config", mountPath: "/etc/coredns", readOnly: true }],
            },
        ],
        volumes: [{ name: "config", configMap: { name: "coredns", items: [{ key: "Corefile", path: "Corefile" }] } }],
    };
}
