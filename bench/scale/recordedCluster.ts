import { recordedNode } from "./recordedNode";
import { recordedObject, uidOf, type Owner, type RecordedObject } from "./recordedObject";
import { labelsOf, podSpec, recordedPod } from "./recordedPod";
import { CONTROL_PLANES, DRAINED, numbered, SIZE, WORKERS } from "./size";

// A synthetic cluster of hundreds of nodes, as API objects, for measuring quorate's CPU cost without real hosts.

/** Objects by the resource's path below `/api/v1/` or `/apis/`, without a namespace: `apps/v1/replicasets`. */
export type RecordedCluster = ReadonlyMap<string, readonly RecordedObject[]>;

/** Objects of one workload: its controllers, its pods and what belongs to them. */
type Part = readonly (readonly [resource: string, object: RecordedObject])[];

const OPEN = WORKERS.filter((name) => name !== DRAINED);
/** Resources that are listed, but have no objects. */
const ABSENT = [
    "resourcequotas",
    "services",
    "persistentvolumeclaims",
    "replicationcontrollers",
    "secrets",
    "configmaps",
    "serviceaccounts",
    "batch/v1/jobs",
    "batch/v1/cronjobs",
    "autoscaling/v2/horizontalpodautoscalers",
    "networking.k8s.io/v1/ingresses",
    "admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
    "admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
    "admissionregistration.k8s.io/v1/validatingadmissionpolicies",
];
const STATIC = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** A deterministic cluster of {@link SIZE}. */
export function recordedCluster(): RecordedCluster {
    const nodes = [...CONTROL_PLANES, ...WORKERS];
    return clusterOf([
        nodes.map((name) => ["nodes", recordedNode(name)] as const),
        ...numbered("service", SIZE.deployments).map(deployment),
        ...numbered("store", SIZE.statefulSets).map(statefulSet),
        ...numbered("agent", SIZE.daemonSets).map((app) => daemonSet(app, nodes)),
        ...CONTROL_PLANES.map(staticPods),
    ]);
}

/** Three workers, and one namespace with this many Deployments of one pod, each with a PDB and a Service. */
export function oneNamespace(deployments: number): RecordedCluster {
    const [namespace, nodes] = ["team1", numbered("w", 3)];
    const workload = (app: string, index: number): Part => {
        const owner = { apiVersion: "apps/v1", kind: "Deployment", name: app };
        const set = { ...owner, kind: "ReplicaSet", name: `${app}-6b7f9c8d54` };
        const node = nodes[index % nodes.length] ?? "";
        const pod = recordedPod({ namespace, name: `${set.name}-1`, app, owner: set, node });
        const spec = { selector: labelsOf(app), ports: [{ name: "http", port: 80, targetPort: "http" }] };
        return [
            ["apps/v1/deployments", controller(owner, { namespace, app, replicas: 1 })],
            ["apps/v1/replicasets", controller(set, { namespace, app, replicas: 1, owner })],
            ["pods", pod],
            [
                "services",
                recordedObject({ apiVersion: "v1", kind: "Service", name: app, namespace, content: { spec } }),
            ],
            budget(namespace, app, 1, index % 2),
            slice(namespace, app, [pod]),
        ];
    };
    const parts = [
        nodes.map((name) => ["nodes", recordedNode(name)] as const),
        ...numbered("service", deployments).map(workload),
    ];
    const empty = ["persistentvolumes", "apps/v1/statefulsets", "apps/v1/daemonsets"];
    return new Map([...clusterOf(parts), ...empty.map((resource) => [resource, []] as const)]);
}

function clusterOf(parts: readonly Part[]): RecordedCluster {
    const cluster = new Map<string, RecordedObject[]>(ABSENT.map((resource) => [resource, []]));
    for (const [resource, object] of parts.flat()) {
        const known = cluster.get(resource);
        if (known === undefined) cluster.set(resource, [object]);
        else known.push(object);
    }
    return cluster;
}

function deployment(app: string, index: number): Part {
    const namespace = `team${(index % SIZE.namespaces) + 1}`;
    const owner = { apiVersion: "apps/v1", kind: "Deployment", name: app };
    const sets = numbered(`${app}-6b7f9c8d5`, SIZE.replicaSets);
    const present = { apiVersion: "apps/v1", kind: "ReplicaSet", name: sets.at(-1) ?? "" };
    const pods = numbered(`${present.name}-`, SIZE.replicas).map((name, replica) =>
        recordedPod({ namespace, name, app, owner: present, node: nodeFor(index * SIZE.replicas + replica) }),
    );
    return [
        ["apps/v1/deployments", controller(owner, { namespace, app, replicas: SIZE.replicas })],
        ...sets.map((name, age) => {
            const replicas = age === sets.length - 1 ? SIZE.replicas : 0;
            const set = { ...present, name };
            return ["apps/v1/replicasets", controller(set, { namespace, app, replicas, owner })] as const;
        }),
        ...pods.map((pod) => ["pods", pod] as const),
        ...(index % 2 === 0 ? [budget(namespace, app, SIZE.replicas)] : []),
        slice(namespace, app, pods),
    ];
}

function statefulSet(app: string, index: number): Part {
    const namespace = `team${(index % SIZE.namespaces) + 1}`;
    const owner = { apiVersion: "apps/v1", kind: "StatefulSet", name: app };
    const members = Array.from({ length: SIZE.members }, (_, member) => {
        const name = `${app}-${member}`;
        const node = nodeFor(index * SIZE.members + member);
        return { name, node, volume: `pvc-${uidOf("volume", namespace, name)}` };
    });
    const pods = members.map(({ name, node }) =>
        recordedPod({ namespace, name, app, owner, node, volume: `data-${name}` }),
    );
    return [
        ["apps/v1/statefulsets", controller(owner, { namespace, app, replicas: SIZE.members })],
        ...pods.map((pod) => ["pods", pod] as const),
        ...members.flatMap(
            ({ name, node, volume }) =>
                [
                    ["storage.k8s.io/v1/volumeattachments", attachment(node, volume)],
                    ["persistentvolumes", persistentVolume(volume, { namespace, name: `data-${name}` })],
                ] as const,
        ),
        budget(namespace, app, SIZE.members),
        slice(namespace, app, pods),
    ];
}

function daemonSet(app: string, nodes: readonly string[]): Part {
    const namespace = "kube-system";
    const owner = { apiVersion: "apps/v1", kind: "DaemonSet", name: app };
    const pods = nodes.map((node) => recordedPod({ namespace, name: `${app}-${node}`, app, owner, node }));
    return [
        ["apps/v1/daemonsets", controller(owner, { namespace, app, replicas: nodes.length })],
        ...pods.map((pod) => ["pods", pod] as const),
        slice(namespace, app, pods),
    ];
}

function staticPods(node: string): Part {
    const owner = { apiVersion: "v1", kind: "Node", name: node };
    const annotations = { "kubernetes.io/config.mirror": uidOf("mirror", "", node) };
    return STATIC.map((app) => {
        const name = `${app}-${node}`;
        return ["pods", recordedPod({ namespace: "kube-system", name, app, owner, node, annotations })];
    });
}

interface ControllerParts {
    readonly namespace: string;
    readonly app: string;
    readonly replicas: number;
    readonly owner?: Owner;
}

/** A Deployment, ReplicaSet, StatefulSet or DaemonSet that has all its pods. */
function controller({ apiVersion, kind, name }: Owner, { namespace, app, replicas, owner }: ControllerParts) {
    const counts = { replicas, readyReplicas: replicas, availableReplicas: replicas, updatedReplicas: replicas };
    const template = { metadata: { labels: labelsOf(app) }, spec: podSpec(app) };
    return recordedObject({
        ...{ apiVersion, kind, name, namespace, labels: labelsOf(app), ...(owner && { owner }) },
        annotations: { "deployment.kubernetes.io/revision": "4", "meta.helm.sh/release-name": app },
        content: { spec: { replicas, selector: { matchLabels: labelsOf(app) }, template } },
        status: { ...counts, observedGeneration: 1 },
        reporter: "kube-controller-manager",
    });
}

function budget(namespace: string, app: string, pods: number, allowed = 1): Part[number] {
    const status = {
        disruptionsAllowed: allowed,
        currentHealthy: pods,
        desiredHealthy: pods - allowed,
        expectedPods: pods,
    };
    const object = recordedObject({
        ...{ apiVersion: "policy/v1", kind: "PodDisruptionBudget", name: app, namespace, labels: labelsOf(app) },
        content: { spec: { maxUnavailable: allowed, selector: { matchLabels: labelsOf(app) } } },
        status: { ...status, observedGeneration: 1 },
        reporter: "kube-controller-manager",
    });
    return ["policy/v1/poddisruptionbudgets", object];
}

function slice(namespace: string, app: string, pods: readonly RecordedObject[]): Part[number] {
    const endpoints = pods.map(({ metadata: { name, uid }, spec }) => ({
        addresses: ["10.244.1.7"],
        conditions: { ready: true, serving: true, terminating: false },
        nodeName: (spec as { readonly nodeName: string }).nodeName,
        targetRef: { kind: "Pod", namespace, name, uid },
    }));
    const object = recordedObject({
        ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", name: `${app}-x7k2p`, namespace },
        labels: { ...labelsOf(app), "kubernetes.io/service-name": app },
        content: { addressType: "IPv4", endpoints, ports: [{ name: "http", port: 8080, protocol: "TCP" }] },
    });
    return ["discovery.k8s.io/v1/endpointslices", object];
}

function attachment(node: string, volume: string): RecordedObject {
    return recordedObject({
        ...{
            apiVersion: "storage.k8s.io/v1",
            kind: "VolumeAttachment",
            name: `csi-${uidOf("attachment", node, volume)}`,
        },
        content: { spec: { attacher: "csi.example.com", nodeName: node, source: { persistentVolumeName: volume } } },
        status: { attached: true },
        reporter: "csi-attacher",
    });
}

function persistentVolume(name: string, claim: { readonly namespace: string; readonly name: string }): RecordedObject {
    return recordedObject({
        ...{ apiVersion: "v1", kind: "PersistentVolume", name },
        content: {
            spec: {
                capacity: { storage: "20Gi" },
                accessModes: ["ReadWriteOnce"],
                claimRef: { kind: "PersistentVolumeClaim", apiVersion: "v1", ...claim },
                csi: { driver: "csi.example.com", volumeHandle: name },
                persistentVolumeReclaimPolicy: "Delete",
                storageClassName: "fast",
                volumeMode: "Filesystem",
            },
        },
        status: { phase: "Bound" },
        reporter: "kube-controller-manager",
    });
}

/** Assigns workers round-robin, like an even scheduler. */
function nodeFor(index: number): string {
    return OPEN[index % OPEN.length] ?? "";
}
