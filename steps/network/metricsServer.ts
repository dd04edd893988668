import type { ClusterConfig } from "../../model/clusterConfig";
import { accessObjects, ADDON_LABEL, binding, replicatedObjects } from "./addonObjects";

const NAME = "metrics-server";
const PORT = 10250;
const selector = { "k8s-app": NAME };
const labels = { ...selector, [ADDON_LABEL]: NAME };
const metadata = { name: NAME, namespace: "kube-system", labels };

/** metrics-server, which verifies the kubelets against the cluster's CA. Its own certificate is self-signed. */
export function metricsServerObjects(config: ClusterConfig, image: string): readonly object[] {
    const aggregated = ["view", "edit", "admin"].map(
        (role) => [`rbac.authorization.k8s.io/aggregate-to-${role}`, "true"] as const,
    );
    return [
        ...accessObjects(metadata, `system:${NAME}`, [
            { apiGroups: [""], resources: ["nodes/metrics"], verbs: ["get"] },
            { apiGroups: [""], resources: ["nodes", "pods"], verbs: ["get", "list", "watch"] },
        ]),
        binding(metadata, `${NAME}:system:auth-delegator`, "ClusterRole", "system:auth-delegator"),
        binding(metadata, `${NAME}-auth-reader`, "Role", "extension-apiserver-authentication-reader"),
        {
            apiVersion: "rbac.authorization.k8s.io/v1",
            kind: "ClusterRole",
            metadata: {
                name: "system:aggregated-metrics-reader",
                labels: { ...labels, ...Object.fromEntries(aggregated) },
            },
            rules: [{ apiGroups: ["metrics.k8s.io"], resources: ["nodes", "pods"], verbs: ["get", "list", "watch"] }],
        },
        {
            apiVersion: "v1",
            kind: "Service",
            metadata,
            spec: { selector, ports: [{ name: "https", port: 443, targetPort: PORT, protocol: "TCP" }] },
        },
        ...replicatedObjects(config, metadata, selector, podSpec(image)),
        {
            apiVersion: "apiregistration.k8s.io/v1",
            kind: "APIService",
            metadata: { name: "v1beta1.metrics.k8s.io", labels },
            spec: {
                group: "metrics.k8s.io",
                version: "v1beta1",
                service: { name: NAME, namespace: metadata.namespace },
                insecureSkipTLSVerify: true,
                groupPriorityMinimum: 100,
                versionPriority: 100,
            },
        },
    ];
}

function podSpec(image: string): object {
    const https = (path: string) => ({ httpGet: { path, port: PORT, scheme: "HTTPS" }, timeoutSeconds: 5 });
    return {
        serviceAccountName: NAME,
        priorityClassName: "system-cluster-critical",
        containers: [
            {
                name: NAME,
                image,
                args: [
                    "--cert-dir=/tmp",
                    `--secure-port=${PORT}`,
                    "--kubelet-preferred-address-types=InternalIP",
                    "--kubelet-use-node-status-port",
                    "--metric-resolution=15s",
                ],
                ports: [{ name: "https", containerPort: PORT, protocol: "TCP" }],
                resources: { requests: { cpu: "100m", memory: "200Mi" } },
                // metrics-server becomes ready after its second scrape.
                readinessProbe: { ...https("/readyz"), periodSeconds: 2 },
                livenessProbe: { ...https("/livez"), initialDelaySeconds: 60, failureThreshold: 5 },
                // Keep serving until kube-proxy has removed the endpoint on every control plane.
                lifecycle: { preStop: { sleep: { seconds: 5 } } },
                securityContext: {
                    runAsNonRoot: true,
                    runAsUser: 65534,
                    allowPrivilegeEscalation: false,
                    readOnlyRootFilesystem: true,
                    capabilities: { drop: ["ALL"] },
                },
                volumeMounts: [{ name: "certificates", mountPath: "/tmp" }],
            },
        ],
        volumes: [{ name: "certificates", emptyDir: { medium: "Memory" } }],
    };
}
