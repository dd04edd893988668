import { container } from "./sample";

/** A container that passes every rule. */
export const app = container;

export function object(apiVersion: string, kind: string, name: string, spec: object, namespace = "shop") {
    return { apiVersion, kind, metadata: { namespace, name }, spec };
}

/** A Deployment of three replicas that passes every rule. */
export function workload({
    kind = "Deployment",
    name = "web",
    spec = {},
    pod = {},
    annotations = {},
    podAnnotations = {},
} = {}) {
    const labelSelector = { matchLabels: { app: name } };
    const topologySpreadConstraints = [
        { maxSkew: 1, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "ScheduleAnyway", labelSelector },
    ];
    const template = {
        metadata: { labels: { app: name }, annotations: podAnnotations },
        spec: { containers: [app], topologySpreadConstraints, ...pod },
    };
    return {
        ...object("apps/v1", kind, name, { replicas: 3, template, ...spec }),
        metadata: { namespace: "shop", name, annotations },
    };
}

export function service(spec = {}, name = "web") {
    return object("v1", "Service", name, {
        selector: { app: "web" },
        ports: [{ port: 80, targetPort: 8080 }],
        ...spec,
    });
}

export function budget(spec = {}, name = "web") {
    const selector = { matchLabels: { app: "web" } };
    return object("policy/v1", "PodDisruptionBudget", name, {
        maxUnavailable: 1,
        unhealthyPodEvictionPolicy: "AlwaysAllow",
        selector,
        ...spec,
    });
}
