import type { ApiObject } from "../../maintenance/export/apiObject";

const APPLICATIONS_PER_NAMESPACE = 20;

/** Applications of five objects each, and their namespaces: about `count` objects in all. */
export function sampleObjects(count: number): ApiObject[] {
    return Array.from({ length: Math.ceil(count / 5) }, (_, index) => {
        const namespace = `team-${Math.floor(index / APPLICATIONS_PER_NAMESPACE)}`;
        const isFirst = index % APPLICATIONS_PER_NAMESPACE === 0;
        return [
            ...(isFirst ? [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }] : []),
            ...application(namespace, `app-${index}`),
        ];
    }).flat();
}

function application(namespace: string, name: string): ApiObject[] {
    const labels = { "app.kubernetes.io/name": name, "app.kubernetes.io/part-of": namespace };
    const metadata = { namespace, name, labels };
    const container = {
        name: "app",
        image: `registry.example.org/${name}:1.0.0`,
        ports: [{ name: "http", containerPort: 8080 }],
        envFrom: [{ configMapRef: { name } }, { secretRef: { name } }],
        resources: { requests: { cpu: "100m", memory: "128Mi" } },
        readinessProbe: { httpGet: { path: "/healthz", port: "http" } },
    };
    const template = { metadata: { labels }, spec: { serviceAccountName: name, containers: [container] } };
    const ports = [{ port: 80, targetPort: "http" }];
    return [
        { apiVersion: "v1", kind: "ServiceAccount", metadata },
        { apiVersion: "v1", kind: "ConfigMap", metadata, data: { LOG_LEVEL: "info", DATABASE: `db.${namespace}` } },
        { apiVersion: "v1", kind: "Secret", metadata, stringData: { PASSWORD: name } },
        { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports } },
        { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { selector: { matchLabels: labels }, template } },
    ];
}
