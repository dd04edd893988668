import { imageReference } from "../../../lab/artifacts/imageCatalogue";

export const [NAMESPACE, QUOTA_NAMESPACE] = ["forecast", "forecast-quota"];
export const LABEL = "quorate.test/forecast";
export const DONGLE = "example.org/dongle";
export const HOST_PATH = "/srv/forecast";
const HOSTNAME = "kubernetes.io/hostname";
const PROBE = { readinessProbe: { httpGet: { path: "/tmp/file", port: 80 }, periodSeconds: 1 } };
const HOOK = { lifecycle: { preStop: { sleep: { seconds: 12 } } } };
const LISTENS = { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 }, ...HOOK };
const ONE = { maxUnavailable: 1, unhealthyPodEvictionPolicy: "AlwaysAllow" };
const apart = (app) => ({
    podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
            { topologyKey: HOSTNAME, labelSelector: { matchLabels: { app } } },
        ],
    },
});
const spread = (app, maxSkew) => ({
    topologySpreadConstraints: [
        { maxSkew, topologyKey: HOSTNAME, whenUnsatisfiable: "DoNotSchedule", labelSelector: { matchLabels: { app } } },
    ],
});
const SERVED = { path: "/", container: LISTENS };

/**
 * Web servers that serve a volume. `w3` pods run on w3, and `others` elsewhere. `path` is requested during the drain.
 * Only the first pods get the file `/tmp/file`, so a replacement is like an application that is still starting.
 */
export const APPS = {
    safe: { others: 1, path: "/tmp/file", container: { ...PROBE, ...HOOK } },
    "strict-budget": { others: 1, budgets: [{ maxUnavailable: 0 }] },
    "two-budgets": { others: 1, budgets: [ONE, ONE] },
    "no-secret": { others: 1, container: { envFrom: [{ secretRef: { name: "gone" } }] } },
    "no-account": { others: 1, spec: { serviceAccountName: "gone" } },
    "over-quota": { others: 1, namespace: QUOTA_NAMESPACE },
    "no-room": { container: { resources: { limits: { [DONGLE]: 1 } } } },
    "empty-dir": { others: 1, mountPath: "/data" },
    "host-claim": { mountPath: "/data", volume: { persistentVolumeClaim: { claimName: "host" } } },
    pinned: { path: "/", container: LISTENS, spec: { nodeSelector: { [HOSTNAME]: "w3" } }, budgets: [] },
    single: { path: "/", container: LISTENS, budgets: [] },
    crowded: { w3: 3, path: "/", container: LISTENS, budgets: [] },
    unprobed: { others: 1, path: "/tmp/file", container: HOOK },
    "no-hook": { w3: 2, others: 1, path: "/", container: { readinessProbe: LISTENS.readinessProbe } },
    "one-per-node": { others: 2, path: "/", container: LISTENS, spec: { affinity: apart("one-per-node") } },
    "spread-three": { ...SERVED, others: 2, spec: spread("spread-three", 1) },
    "spread-six": { w3: 2, others: 4, spec: spread("spread-six", 2) },
    finalizer: { others: 1, finalizers: ["quorate.test/hold"] },
    "local-claim": { ...SERVED, claims: ["w3"], budgets: [] },
    "local-claims": { ...SERVED, others: 1, claims: ["w3", "w1"] },
};

/** What the drain does to each workload, as the worst `effect` of its findings. */
export const EXPECTED = {
    ...{ safe: "none", "strict-budget": "blocks-drain", "two-budgets": "blocks-drain" },
    ...{
        "no-secret": "not-replaced",
        "no-account": "not-replaced",
        "over-quota": "not-replaced",
        "no-room": "not-replaced",
    },
    ...{ "empty-dir": "loses-data", "host-claim": "loses-data", bare: "loses-work", job: "loses-work" },
    ...{ pinned: "down", single: "down", crowded: "down", unprobed: "fails-requests", "no-hook": "fails-requests" },
    ...{ "one-per-node": "degraded", "spread-three": "degraded", "spread-six": "blocks-drain" },
    ...{ finalizer: "blocks-drain", "local-claim": "down", "local-claims": "degraded" },
};

export const metadataOf = (app, name = app) => ({
    name,
    namespace: APPS[app]?.namespace ?? NAMESPACE,
    labels: { app, [LABEL]: "true" },
});

function podOf(app, settings = {}) {
    const { container = {}, spec = {}, mountPath = "/tmp", volume = { emptyDir: {} }, finalizers, claims } = settings;
    const volumeMounts = [{ name: "files", mountPath }, ...(claims ? [{ name: "claim", mountPath: "/claim" }] : [])];
    const server = { name: "app", image: imageReference("agnhost"), args: ["test-webserver"] };
    return {
        metadata: { labels: metadataOf(app).labels, finalizers },
        spec: {
            containers: [{ ...server, volumeMounts, ...container }],
            volumes: [{ name: "files", ...volume }],
            ...spec,
        },
    };
}

const VOLUME = { accessModes: ["ReadWriteOnce"], storageClassName: "forecast" };
const CLAIM = { ...VOLUME, resources: { requests: { storage: "1Mi" } } };

/** The volume of a StatefulSet's pod, on that node. */
const localVolume = (app, node, index) => ({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: `forecast-${app}-${index}`, labels: metadataOf(app).labels },
    spec: {
        ...VOLUME,
        capacity: { storage: "1Mi" },
        local: { path: "/srv" },
        claimRef: { namespace: NAMESPACE, name: `claim-${app}-${index}` },
        nodeAffinity: {
            required: {
                nodeSelectorTerms: [{ matchExpressions: [{ key: HOSTNAME, operator: "In", values: [node] }] }],
            },
        },
    },
});

export function objectsOf([app, settings]) {
    const { w3 = 1, path, budgets = [ONE], claims } = settings;
    const volumeClaimTemplates = claims && [{ metadata: { name: "claim" }, spec: CLAIM }];
    const [metadata, selector] = [metadataOf(app), { matchLabels: { app } }];
    const service = { type: "NodePort", selector: { app }, ports: [{ name: "http", port: 80 }] };
    return [
        {
            apiVersion: "apps/v1",
            kind: claims ? "StatefulSet" : "Deployment",
            metadata,
            spec: { replicas: w3, selector, template: podOf(app, settings), volumeClaimTemplates },
        },
        ...(claims ?? []).map((node, index) => localVolume(app, node, index)),
        ...(path ? [{ apiVersion: "v1", kind: "Service", metadata, spec: service }] : []),
        ...budgets.map((spec, index) => ({
            apiVersion: "policy/v1",
            kind: "PodDisruptionBudget",
            metadata: metadataOf(app, `${app}-${index}`),
            spec: { selector, ...spec },
        })),
    ];
}

/** No drain evicts its pods. */
export const DAEMON = objectsOf([
    "daemon",
    { ...SERVED, container: { readinessProbe: LISTENS.readinessProbe }, budgets: [] },
]).map((object) =>
    object.kind === "Deployment"
        ? { ...object, kind: "DaemonSet", spec: { ...object.spec, replicas: undefined } }
        : object,
);

export const OTHERS = [
    { apiVersion: "v1", kind: "Secret", metadata: metadataOf("gone") },
    { apiVersion: "v1", kind: "ServiceAccount", metadata: metadataOf("gone") },
    {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name: "forecast", labels: { [LABEL]: "true" } },
        spec: { ...VOLUME, capacity: { storage: "1Mi" }, hostPath: { path: HOST_PATH, type: "DirectoryOrCreate" } },
    },
    {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: metadataOf("host"),
        spec: CLAIM,
    },
    { apiVersion: "v1", kind: "Pod", ...podOf("bare"), metadata: metadataOf("bare") },
    {
        apiVersion: "batch/v1",
        kind: "Job",
        metadata: metadataOf("job"),
        spec: { backoffLimit: 0, template: podOf("job", { spec: { restartPolicy: "Never" } }) },
    },
];
