import fc from "fast-check";

const HOSTNAME = "kubernetes.io/hostname";
const oneOf = fc.constantFrom;
const maybe = (...values) => oneOf(undefined, ...values);
const PROBE = { httpGet: { path: "/", port: 8080 } };
const rule = oneOf("pre-stop", "replicas", "local-data", "readiness-probe", "budget-allows-eviction", "image-tag");

const application = fc.record({
    kind: oneOf("Deployment", "Deployment", "Deployment", "StatefulSet", "DaemonSet", "Pod"),
    replicas: maybe(0, 1, 2, 3),
    strategy: maybe({ type: "Recreate" }, { rollingUpdate: { maxSurge: 0, maxUnavailable: "100%" } }),
    container: fc.record({
        name: oneOf("app", "speaker"),
        image: oneOf("app:1.0", "app:1.0", "app", "app:latest"),
        ports: maybe([{ name: "http", containerPort: 8080 }], [{ name: "metrics", containerPort: 9090 }]),
        readinessProbe: maybe(PROBE),
        livenessProbe: maybe(PROBE, { ...PROBE, failureThreshold: 1, periodSeconds: 1 }),
        lifecycle: maybe(
            ...[{ sleep: { seconds: 2 } }, { sleep: { seconds: 8 } }, { exec: { command: ["true"] } }].map(
                (preStop) => ({ preStop }),
            ),
        ),
        resources: maybe({ limits: { cpu: "10m", memory: "8Mi" } }, { requests: { cpu: "10m" } }),
    }),
    grace: maybe(8, 60),
    mountPath: maybe("/data", "/tmp", "/opt/app/work"),
    spread: maybe("ScheduleAnyway", "DoNotSchedule", "antiAffinity"),
    service: maybe({ name: "http", port: 80, targetPort: 8080 }, { port: 8080 }, { name: "metrics", port: 9090 }),
    serviceSelects: oneOf("own", "own", "own", "misspelled"),
    route: maybe("Ingress", "HTTPRoute"),
    hasVerticalAutoscaler: fc.boolean(),
    budgets: fc.array(
        fc.tuple(
            oneOf(
                { maxUnavailable: 0 },
                { maxUnavailable: 1 },
                { minAvailable: 1 },
                { minAvailable: 2 },
                { minAvailable: "100%" },
            ),
            maybe("AlwaysAllow"),
        ),
        { maxLength: 2 },
    ),
    minReplicas: maybe(undefined, 1, 2),
    ignored: fc.option(rule, { freq: 2, nil: undefined }),
});

/** The settings of a few applications in one namespace, good and bad. */
export const applications = fc.array(application, { minLength: 3, maxLength: 4 });

/** A policy configuration that exempts the first application from some rules. */
export const exemptions = fc.dictionary(rule, fc.constant({ exempt: ["*/app0"] }), { maxKeys: 2 });

/** The objects of {@link applications}, as a user writes them: without any default. */
export function manifestsOf(apps, namespace) {
    return JSON.parse(JSON.stringify(apps.flatMap((app, index) => objectsOf(app, `app${index}`, namespace))));
}

function objectsOf(app, name, namespace) {
    const { kind, replicas, service, minReplicas } = app;
    const object = (apiVersion, kind, spec, more = {}) => ({
        apiVersion,
        kind,
        metadata: { name, namespace, ...more },
        spec,
    });
    const selector = { matchLabels: { app: name } };
    const template = templateOf(app, selector);
    const isScalable = kind === "Deployment" || kind === "StatefulSet";
    const strategy = kind === "Deployment" ? app.strategy : undefined;
    const backend = { service: { name, port: { number: service?.port } } };
    const scaleTargetRef = { apiVersion: "apps/v1", kind, name };
    return [
        kind === "Pod"
            ? object("v1", kind, template.spec, template.metadata)
            : object("apps/v1", kind, { selector, template, strategy, ...(isScalable && { replicas }) }),
        service &&
            object("v1", "Service", {
                selector: { app: app.serviceSelects === "own" ? name : `${name}x` },
                ports: [service],
            }),
        service && app.route === "Ingress" && object("networking.k8s.io/v1", "Ingress", { defaultBackend: backend }),
        isScalable &&
            minReplicas &&
            object("autoscaling/v2", "HorizontalPodAutoscaler", { scaleTargetRef, minReplicas, maxReplicas: 3 }),
        service &&
            app.route === "HTTPRoute" &&
            object("gateway.networking.k8s.io/v1", "HTTPRoute", {
                rules: [{ backendRefs: [{ name, port: service.port }] }],
            }),
        isScalable &&
            app.hasVerticalAutoscaler &&
            object("autoscaling.k8s.io/v1", "VerticalPodAutoscaler", { targetRef: scaleTargetRef }),
        ...app.budgets.map(([allowance, unhealthyPodEvictionPolicy], index) =>
            object(
                "policy/v1",
                "PodDisruptionBudget",
                { selector, ...allowance, unhealthyPodEvictionPolicy },
                index > 0 && { name: `${name}-more` },
            ),
        ),
    ].filter(Boolean);
}

function templateOf({ container, grace, mountPath, spread, ignored }, labelSelector) {
    const term = { topologyKey: HOSTNAME, labelSelector };
    const placement =
        spread === "antiAffinity"
            ? { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }
            : { topologySpreadConstraints: spread && [{ ...term, maxSkew: 1, whenUnsatisfiable: spread }] };
    return {
        metadata: {
            labels: labelSelector.matchLabels,
            annotations: ignored && { "quorate.dev/doctor-ignore": ignored },
        },
        spec: {
            containers: [{ ...container, volumeMounts: mountPath && [{ name: "files", mountPath }] }],
            volumes: mountPath && [{ name: "files", emptyDir: {} }],
            terminationGracePeriodSeconds: grace,
            ...placement,
        },
    };
}
