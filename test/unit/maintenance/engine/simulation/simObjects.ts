import { isReserved, nameOf, uidOf } from "./simControllers";
import { ALLOCATABLE, POD_REQUESTS, type SimBudget, type SimHost, type SimPod, type World } from "./world";

const HOSTNAME = "kubernetes.io/hostname";
const REVISION = "5d8f7";
const REQUESTS = { cpu: `${POD_REQUESTS.cpu}m`, memory: String(POD_REQUESTS.memory) };
const PORTS = [{ name: "http", port: 80, protocol: "TCP" }];

/** The label by which a workload, its Service and its PDB select its pods. */
export const WORKLOAD = "app.kubernetes.io/name";
/** The workload that has a pod on every node. */
export const DAEMON = "daemon";

/** A replica's pod. */
export function podObject(world: World, pod: SimPod, isReady: boolean) {
    const { owner, namespace = "default", node, kind } = pod;
    const controller = kind === "StatefulSet" ? ownedBy(kind, owner) : ownedBy("ReplicaSet", `${owner}-${REVISION}`);
    const hash = pod.isReleased ? "quorate.dev/released" : "pod-template-hash";
    const revision = kind === "StatefulSet" ? "controller-revision-hash" : hash;
    const ownerReferences = pod.isReleased ? [{ ...ownedBy("Deployment", owner)[0], controller: false }] : controller;
    const first = pod.storage && !hasClaim(pod) && { "quorate.dev/drain": "storage-first" };
    const labels = { ...pod.labels, ...first, [WORKLOAD]: owner, [revision]: REVISION };
    return {
        metadata: { namespace, name: nameOf(pod), uid: uidOf(pod), labels, ownerReferences },
        spec: { ...podSpec(world, pod), ...(node !== undefined && { nodeName: node }) },
        status: node === undefined ? { phase: "Pending" } : running(isReady),
    };
}

/** A node's DaemonSet pod, or the mirror of its static pod. */
export function daemonPodObject({ areStatic }: World, node: string, isReady: boolean) {
    const name = `${DAEMON}-${node}`;
    const origin = areStatic
        ? { annotations: { "kubernetes.io/config.mirror": name } }
        : { ownerReferences: ownedBy("DaemonSet", DAEMON) };
    return {
        metadata: { namespace: "default", name, uid: name, labels: { [WORKLOAD]: DAEMON }, ...origin },
        spec: { nodeName: node, containers: [container()], tolerations: [{ operator: "Exists" }] },
        status: running(isReady),
    };
}

/** Whether a replica's storage is a claim. Any other replica with storage has the label that says so. */
export function hasClaim({ storage, pinnedTo, kind }: SimPod): boolean {
    return storage && (pinnedTo !== undefined || kind === "StatefulSet");
}

function podSpec(world: World, pod: SimPod) {
    const { uid, owner, storage, pinnedTo, volume } = pod;
    const labelSelector = selectorOf(owner);
    const spread = { topologyKey: HOSTNAME, maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway", labelSelector };
    const volumes = hasClaim(pod) ? [{ name: "claim", persistentVolumeClaim: { claimName: uid } }] : [];
    const volumeMounts = hasClaim(pod) ? [{ name: "claim", mountPath: "/claim" }] : [];
    if (volume) {
        volumes.push({ name: "files", [volume.kind]: volume.kind === "hostPath" ? { path: volume.path } : {} });
        volumeMounts.push({ name: "files", mountPath: volume.path });
    }
    return {
        containers: [{ ...container(), volumeMounts }],
        volumes,
        terminationGracePeriodSeconds: 0,
        ...(pinnedTo && !storage && { nodeSelector: { [HOSTNAME]: pinnedTo } }),
        ...(world.spread?.has(owner) && { topologySpreadConstraints: [spread] }),
    };
}

function container() {
    return {
        name: "main",
        image: "registry.example.org/app:1",
        ports: [{ containerPort: 80 }],
        readinessProbe: { tcpSocket: { port: 80 } },
        resources: { requests: REQUESTS },
    };
}

function running(isReady: boolean) {
    return { phase: "Running", startTime: "2026-11-01T00:00:00Z", conditions: readiness(isReady) };
}

function readiness(isReady: boolean) {
    return [{ type: "Ready", status: isReady ? "True" : "False" }];
}

function ownedBy(kind: string, name: string) {
    return [{ apiVersion: "apps/v1", kind, name, uid: `${kind}/${name}`, controller: true }];
}

function selectorOf(owner: string) {
    return { matchLabels: { [WORKLOAD]: owner } };
}

/** The Deployment or StatefulSet of these replicas. */
export function workloadObject(world: World, pods: readonly SimPod[], ready: number) {
    const { owner, namespace = "default", kind = "Deployment" } = pods[0]!;
    const selector = selectorOf(owner);
    const rollingUpdate = { maxUnavailable: 1, maxSurge: pods.length > 1 ? world.maxSurge : undefined };
    const strategy = kind === "Deployment" && { strategy: { rollingUpdate } };
    const template = { metadata: { labels: selector.matchLabels }, spec: podSpec(world, pods[0]!) };
    return {
        kind,
        metadata: { namespace, name: owner, uid: `${kind}/${owner}`, generation: 1 },
        spec: { replicas: pods.length, selector, template, ...strategy },
        status: { observedGeneration: 1, replicas: pods.length, readyReplicas: ready, availableReplicas: ready },
    };
}

/** A Deployment's only ReplicaSet. */
export function replicaSetObject({ metadata, spec, status }: ReturnType<typeof workloadObject>) {
    const name = `${metadata.name}-${REVISION}`;
    const ownerReferences = ownedBy("Deployment", metadata.name);
    return { metadata: { ...metadata, name, uid: `ReplicaSet/${name}`, ownerReferences }, spec, status };
}

/** A workload's PDB. */
export function budgetObject({ owner, minAvailable }: SimBudget, namespace: string, pods: number, ready: number) {
    return {
        metadata: { namespace, name: owner },
        spec: { minAvailable, selector: selectorOf(owner) },
        status: {
            expectedPods: pods,
            currentHealthy: ready,
            desiredHealthy: minAvailable,
            disruptionsAllowed: Math.max(0, ready - minAvailable),
        },
    };
}

/** A workload's Service. */
export function serviceObject(namespace: string, name: string) {
    return { metadata: { namespace, name }, spec: { type: "ClusterIP", selector: { [WORKLOAD]: name }, ports: PORTS } };
}

/** The only EndpointSlice of a workload's Service. */
export function sliceObject(namespace: string, name: string, endpoints: readonly object[]) {
    return { metadata: { namespace, name, labels: { "kubernetes.io/service-name": name } }, ports: PORTS, endpoints };
}

/** A pod as an endpoint. */
export function endpointOf(name: string, uid: string, nodeName: string, state: "ready" | "unready" | "terminating") {
    const conditions = { ready: state === "ready", serving: state !== "unready", terminating: state === "terminating" };
    return { addresses: ["192.0.2.1"], targetRef: { kind: "Pod", name, uid }, nodeName, conditions };
}

/** The volume of a replica's claim: on the disk of the node that it is pinned to, or else on the network. */
export function volumeObject({ uid, namespace = "default", pinnedTo }: SimPod) {
    const matchExpressions = [{ key: HOSTNAME, operator: "In", values: [pinnedTo] }];
    const source = pinnedTo
        ? { local: { path: `/mnt/${uid}` }, nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } }
        : { csi: { driver: "disks.example.org", volumeHandle: uid } };
    return {
        metadata: { name: `pv-${uid}` },
        spec: { claimRef: { namespace, name: uid }, ...source },
        status: { phase: "Bound" },
    };
}

/** A host's Node. */
export function nodeObject(world: World, node: SimHost, isReady: boolean) {
    const { host, zone, cordonedBy, avoided, taintedAt } = node;
    const taints = [
        isReserved(world, node) && { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" },
        cordonedBy !== undefined && { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" },
        !isReady && { key: "node.kubernetes.io/unreachable", effect: "NoSchedule" },
        taintedAt !== undefined && { key: "node.kubernetes.io/out-of-service", effect: "NoExecute" },
        avoided && { key: "quorate.dev/reboot-pending", effect: "PreferNoSchedule" },
    ].filter(Boolean);
    const allocatable = { cpu: `${ALLOCATABLE.cpu}m`, memory: String(ALLOCATABLE.memory), pods: "110" };
    return {
        metadata: {
            name: host.name,
            labels: { [HOSTNAME]: host.name, ...(zone && { "topology.kubernetes.io/zone": zone }) },
            annotations: cordonedBy && cordonedBy !== "human" ? { "quorate.dev/cordoned-by-run": cordonedBy } : {},
        },
        spec: { taints, ...(cordonedBy !== undefined && { unschedulable: true }) },
        status: { conditions: readiness(isReady), allocatable },
    };
}
