import { imageReference } from "../artifacts/imageCatalogue";
import { documents } from "./kubeadmConfig";

/** Where the workers serve the application. */
export const WEB_NODE_PORT = 30080;

/** The reference application as a plain manifest, with what any application needs to survive a drain. */
export function webManifest(): string {
    const labels = { app: "web" };
    const metadata = { name: "web", namespace: "default", labels };
    const selector = { matchLabels: labels };
    const container = {
        name: "web",
        image: imageReference("agnhost"),
        args: ["netexec", "--http-port=8080"],
        readinessProbe: { httpGet: { path: "/healthz", port: 8080 }, periodSeconds: 2, timeoutSeconds: 5 },
        lifecycle: { preStop: { sleep: { seconds: 8 } } },
        resources: { requests: { cpu: "20m", memory: "16Mi" } },
    };
    const spread = { maxSkew: 1, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "ScheduleAnyway" };
    const pod = { containers: [container], topologySpreadConstraints: [{ ...spread, labelSelector: selector }] };
    const ports = [{ port: 80, targetPort: 8080, nodePort: WEB_NODE_PORT }];
    return documents(
        {
            apiVersion: "apps/v1",
            kind: "Deployment",
            metadata,
            spec: { replicas: 3, selector, template: { metadata: { labels }, spec: pod } },
        },
        { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { maxUnavailable: 1, selector } },
        {
            apiVersion: "v1",
            kind: "Service",
            metadata,
            spec: { type: "NodePort", ipFamilyPolicy: "PreferDualStack", selector: labels, ports },
        },
    );
}
