const SHARED_LABELS = { "app.kubernetes.io/part-of": "shop" };

function object(apiVersion: string, kind: string, name: string, spec: object, namespace = "shop"): object {
    return { apiVersion, kind, metadata: { namespace, name }, spec };
}

/** A Deployment with one replica. */
export function deployment(app: string, namespace?: string): object {
    const containers = [{ name: "app", image: "app:1.0", ports: [{ containerPort: 8080 }] }];
    const template = { metadata: { labels: { ...SHARED_LABELS, app } }, spec: { containers } };
    return object("apps/v1", "Deployment", app, { replicas: 1, template }, namespace);
}

/** A PDB that requires one pod. */
export function budget(name: string, selector: object, namespace?: string): object {
    return object("policy/v1", "PodDisruptionBudget", name, { minAvailable: 1, selector }, namespace);
}

/** Five objects, with several findings. */
export function application(app: string, namespace?: string): object[] {
    const labels = { ...SHARED_LABELS, app };
    const scaleTargetRef = { kind: "Deployment", name: app };
    return [
        deployment(app, namespace),
        budget(app, { matchLabels: labels }, namespace),
        object("v1", "Service", app, { selector: labels, ports: [{ port: 8080 }] }, namespace),
        object("networking.k8s.io/v1", "Ingress", app, { defaultBackend: { service: { name: app } } }, namespace),
        object("autoscaling/v2", "HorizontalPodAutoscaler", app, { scaleTargetRef, maxReplicas: 4 }, namespace),
    ];
}
