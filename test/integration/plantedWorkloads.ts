import { patchBody, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";

const HOSTNAME = "kubernetes.io/hostname";
const READY = { conditions: [{ type: "Ready", status: "True" }] };
const RESOURCES = { requests: { cpu: "10m" }, limits: { memory: "16Mi" } };
const SPREAD = { maxSkew: 1, topologyKey: HOSTNAME, whenUnsatisfiable: "ScheduleAnyway" };
const LENIENT = { unhealthyPodEvictionPolicy: "AlwaysAllow" };
export const PROBED = { readinessProbe: { tcpSocket: { port: 80 } }, ports: [{ containerPort: 80 }] };
export const HOOKED = { ...PROBED, lifecycle: { preStop: { sleep: { seconds: 5 } } } };

function collectionOf({ apiVersion, kind, metadata }) {
    const resource = `${kind.toLowerCase()}${kind.endsWith("s") ? "es" : "s"}`;
    return `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}/namespaces/${metadata.namespace}/${resource}`;
}

/**
 * Returns functions that create objects with the status that controllers and kubelets would write, since the test API
 * server runs neither.
 */
export function planter(api) {
    const create = (path, object) => writeJson(api, "POST", { path, object });
    const patch = (path, object) => patchBody(api, "merge", { path, query: {}, object });
    const ownedBy = ({ apiVersion, kind, metadata: { name, uid } }) => [
        { apiVersion, kind, name, uid, controller: true },
    ];

    async function node(name) {
        await create("/api/v1/nodes", { metadata: { name, labels: { [HOSTNAME]: name } } });
        await patch(`/api/v1/nodes/${name}`, { spec: { taints: null } });
        const allocatable = { cpu: "4", memory: "8Gi", pods: "110" };
        await patch(`/api/v1/nodes/${name}/status`, { status: { ...READY, allocatable } });
    }

    /** One pod on each of the nodes. @param statuses by pod, where it is not running and ready */
    async function workload(kind, key, nodes, { container = {}, spec = {}, statuses = [], annotations = {} } = {}) {
        const [namespace, name] = key.split("/");
        const labels = { app: name };
        const containers = [{ name: "app", image: "app:1", resources: RESOURCES, ...container }];
        const podSpec = {
            containers,
            topologySpreadConstraints: [{ ...SPREAD, labelSelector: { matchLabels: labels } }],
            ...spec,
        };
        const template = { metadata: { labels, annotations }, spec: podSpec };
        const replicated = { selector: { matchLabels: labels }, template, replicas: nodes.length };
        const apiVersion = kind === "Job" ? "batch/v1" : "apps/v1";
        const object = {
            apiVersion,
            kind,
            metadata: { namespace, name },
            spec: kind === "Job" ? { template } : replicated,
        };
        return manifest(object, nodes, statuses);
    }

    /** Creates any namespaced object. One with a pod template gets a pod on each of the nodes, which it returns. */
    async function manifest(object, nodes = [], statuses = []) {
        const { kind, metadata, spec } = object;
        if (kind === "Pod") return [await pod({ metadata, spec }, nodes[0], statuses[0])];
        let owner = await create(collectionOf(object), object);
        if (spec.template === undefined) return [];
        const { name, namespace } = metadata;
        if (kind === "Deployment") {
            const own = { namespace, name: `${name}-1`, ownerReferences: ownedBy(owner) };
            const set = { ...object, kind: "ReplicaSet", metadata: own, spec: { ...spec, strategy: undefined } };
            owner = await create(collectionOf(set), set);
        }
        const pods = [];
        for (const [index, node] of nodes.entries()) {
            const own = {
                ...spec.template.metadata,
                labels: {
                    ...spec.template.metadata?.labels,
                    ...(kind === "Deployment" && { "pod-template-hash": "1" }),
                },
                namespace,
                name: `${name}-${index}`,
                ownerReferences: ownedBy(owner),
            };
            pods.push(await pod({ metadata: own, spec: spec.template.spec }, node, statuses[index]));
        }
        return pods;
    }

    async function pod({ metadata, spec }, nodeName, status) {
        const path = `/api/v1/namespaces/${metadata.namespace}/pods`;
        const created = await create(path, { metadata, spec: { ...spec, nodeName } });
        const running = { imageID: "", ready: true, restartCount: 0, state: { running: {} } };
        const containerStatuses = spec.containers.map(({ name, image }) => ({ name, image, ...running }));
        await patch(`${path}/${metadata.name}/status`, {
            status: { phase: "Running", startTime: "2026-01-01T00:00:00Z", containerStatuses, ...READY, ...status },
        });
        return created;
    }

    /** Installs a custom kind that accepts any content. */
    function definition(group, kind) {
        const plural = `${kind.toLowerCase()}s`;
        const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
        return create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
            metadata: { name: `${plural}.${group}`, annotations: { "api-approved.kubernetes.io": "unapproved" } },
            spec: {
                group,
                scope: "Namespaced",
                names: { kind, plural },
                versions: [{ name: "v1", served: true, storage: true, schema }],
            },
        });
    }

    async function budget(key, spec, currentHealthy) {
        const [namespace, name] = key.split("/");
        const path = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`;
        await create(path, { metadata: { name }, spec: { selector: { matchLabels: { app: name } }, ...spec } });
        const desiredHealthy = spec.minAvailable;
        const disruptionsAllowed = Math.max(0, currentHealthy - desiredHealthy);
        const status = { observedGeneration: 1, currentHealthy, desiredHealthy, disruptionsAllowed };
        await patch(`${path}/${name}/status`, { status });
    }

    /** A Service for the pods, with its EndpointSlice. */
    async function endpoints(pods, spec = {}) {
        const { namespace, labels } = pods[0].metadata;
        await create(`/api/v1/namespaces/${namespace}/services`, {
            metadata: { name: labels.app },
            spec: { selector: { app: labels.app }, ports: [{ name: "http", port: 80 }], ...spec },
        });
        return create(`/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, {
            metadata: { name: labels.app, labels: { "kubernetes.io/service-name": labels.app } },
            addressType: "IPv4",
            ports: [{ name: "http", port: 80 }],
            endpoints: pods.map(({ metadata: { name, uid }, spec: { nodeName } }, index) => ({
                nodeName,
                addresses: [`10.244.0.${index + 1}`],
                targetRef: { kind: "Pod", namespace, name, uid },
            })),
        });
    }

    /** A bound PersistentVolumeClaim. Returns the settings of a workload that mounts it. */
    async function claim(key, source) {
        const [namespace, name] = key.split("/");
        const accessModes = ["ReadWriteOnce"];
        const spec = { accessModes, capacity: { storage: "1Gi" }, claimRef: { namespace, name }, ...source };
        await create("/api/v1/persistentvolumes", { metadata: { name }, spec });
        await patch(`/api/v1/persistentvolumes/${name}/status`, { status: { phase: "Bound" } });
        await create(`/api/v1/namespaces/${namespace}/persistentvolumeclaims`, {
            metadata: { name },
            spec: { accessModes, volumeName: name, resources: { requests: { storage: "1Gi" } } },
        });
        return {
            container: { ...HOOKED, volumeMounts: [{ name: "data", mountPath: "/var/lib/db" }] },
            spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }] },
        };
    }

    /** The token of a new user who may get and list these resources, in all namespaces or in one. */
    async function reader(name, resources, namespace) {
        const [rbac, metadata] = ["/apis/rbac.authorization.k8s.io/v1", { name }];
        const accounts = "/api/v1/namespaces/kube-system/serviceaccounts";
        await create(accounts, { metadata });
        const rules = [{ apiGroups: ["*"], resources, verbs: ["get", "list"] }];
        await create(`${rbac}/clusterroles`, { metadata, rules });
        await create(namespace ? `${rbac}/namespaces/${namespace}/rolebindings` : `${rbac}/clusterrolebindings`, {
            metadata,
            roleRef: { kind: "ClusterRole", name },
            subjects: [{ kind: "ServiceAccount", namespace: "kube-system", name }],
        });
        return (await create(`${accounts}/${name}/token`, { spec: {} })).status.token;
    }

    const namespace = (name) => create("/api/v1/namespaces", { metadata: { name } });
    return { create, patch, node, namespace, workload, manifest, definition, budget, endpoints, claim, reader };
}

/** Creates three nodes, a workload with each kind of risk in the namespace `shop`, and a safe workload in `fine`. */
export async function plantShop({ node, namespace, workload, budget, endpoints }) {
    const two = ["w1", "w2"];
    for (const name of [...two, "w3"]) await node(name);
    for (const name of ["shop", "fine"]) await namespace(name);
    await workload("Deployment", "shop/checkout", two, { container: PROBED });
    await budget("shop/checkout", { minAvailable: 2, ...LENIENT }, 2);
    await workload("StatefulSet", "shop/prometheus", two, {
        container: { volumeMounts: [{ name: "data", mountPath: "/data" }] },
        spec: { volumes: [{ name: "data", emptyDir: {} }] },
    });
    await budget("shop/prometheus", { minAvailable: 1, ...LENIENT }, 2);
    await workload("Job", "shop/import", ["w3"], { spec: { restartPolicy: "Never" } });
    await endpoints(await workload("Deployment", "shop/admin", ["w2"], { container: HOOKED }));
    await workload("StatefulSet", "shop/db", ["w3"], { spec: { nodeSelector: { [HOSTNAME]: "w3" } } });
    await endpoints(await workload("Deployment", "shop/web", two, { container: { ports: PROBED.ports } }));
    await endpoints(await workload("Deployment", "fine/api", two, { container: HOOKED }));
    await budget("fine/api", { minAvailable: 1, ...LENIENT }, 2);
}
