/** A Deployment, or another controller, in which no rule finds anything. */
export function controller(
    name,
    { kind = "Deployment", replicas = 2, container = {}, spec = {}, annotations = {} } = {},
) {
    const selector = { matchLabels: { app: name } };
    const app = {
        ...{ name: "app", image: "app:1.0", ports: [{ name: "http", containerPort: 8080 }] },
        readinessProbe: { httpGet: { path: "/", port: 8080 } },
        lifecycle: { preStop: { sleep: { seconds: 8 } } },
        resources: { requests: { cpu: "10m", memory: "16Mi" }, limits: { memory: "16Mi" } },
        ...container,
    };
    const spread = {
        maxSkew: 1,
        topologyKey: "kubernetes.io/hostname",
        whenUnsatisfiable: "DoNotSchedule",
        nodeTaintsPolicy: "Honor",
    };
    const template = {
        metadata: { labels: { app: name }, annotations },
        spec: { containers: [app], topologySpreadConstraints: [{ ...spread, labelSelector: selector }], ...spec },
    };
    return { apiVersion: "apps/v1", kind, metadata: { name }, spec: { replicas, selector, template } };
}

export function service(name) {
    const spec = { selector: { app: name }, ports: [{ name: "http", port: 80, targetPort: 8080 }] };
    return { apiVersion: "v1", kind: "Service", metadata: { name }, spec };
}

export function budget(name, allowance = { maxUnavailable: 1 }) {
    const spec = { selector: { matchLabels: { app: name } }, unhealthyPodEvictionPolicy: "AlwaysAllow", ...allowance };
    return { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name }, spec };
}

export function safeApplication(name, settings = {}) {
    return [controller(name, settings), service(name), budget(name)];
}

/** The settings of {@link controller} for an emptyDir at this path. */
export function withData(mountPath) {
    return {
        container: { volumeMounts: [{ name: "files", mountPath }] },
        spec: { volumes: [{ name: "files", emptyDir: {} }] },
    };
}
