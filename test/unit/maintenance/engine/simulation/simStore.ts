import { nameOf, settle, uidOf } from "./simControllers";
import {
    budgetObject,
    DAEMON,
    daemonPodObject,
    endpointOf,
    hasClaim,
    nodeObject,
    podObject,
    replicaSetObject,
    serviceObject,
    sliceObject,
    volumeObject,
    workloadObject,
} from "./simObjects";
import type { SimPod, World } from "./world";
import { isMarkedUnready, isReady, isServing, isUp } from "./worldRules";

/** What the API knows of a replica or of a node's own pod. Each change makes a new one. */
interface PodState {
    /** Undefined for a node's own pod. */
    readonly pod?: SimPod;
    readonly node: string | undefined;
    readonly replaced?: number | undefined;
    readonly isReady: boolean;
    /** The replica's previous pod is still an endpoint, because its kubelet is paused. */
    readonly isEnding?: boolean;
    readonly object: ReturnType<typeof podObject | typeof daemonPodObject>;
}

/** The objects of one workload, with the status that their controllers give them. */
interface Workload {
    readonly states: readonly PodState[];
    readonly namespace: string;
    readonly ready: number;
    readonly objects: Readonly<Record<string, readonly object[]>>;
}

/**
 * The Kubernetes objects of a world. Tests change the world directly, so each read looks for changes. An object, and a
 * list, stays the same value until it changes.
 */
export class SimStore {
    private states: readonly PodState[] = [];
    private workloads = new Map<string, Workload>();
    private readonly lists = new Map<string, readonly object[]>();
    private nodes: readonly { readonly state: readonly unknown[]; readonly object: object }[] = [];
    private nodeList: readonly object[] = [];

    constructor(private readonly world: World) {}

    /** All objects of a resource, such as `v1/pods`. */
    list(resource: string): readonly object[] {
        if (resource === "v1/nodes") return this.listNodes();
        if (resource === "ceph.rook.io/v1/cephblockpools") return this.world.rook?.pools ?? [];
        this.update();
        if (resource === "policy/v1/poddisruptionbudgets") return this.listBudgets();
        if (!this.lists.has(resource)) {
            const objects =
                resource === "v1/pods"
                    ? this.states.map(({ object }) => object)
                    : [...this.workloads.values()].flatMap(({ objects }) => objects[resource] ?? []);
            this.lists.set(resource, objects);
        }
        return this.lists.get(resource)!;
    }

    private listNodes(): readonly object[] {
        const hosts = [...this.world.hosts.values()].filter(({ hasNode }) => hasNode);
        const nodes = hosts.map((host, index) => {
            const ready = isReady(this.world, host);
            const state = [host, ready, host.zone, host.cordonedBy, host.avoided, host.taintedAt];
            const known = this.nodes[index];
            return known && isSame(known.state, state) ? known : { state, object: nodeObject(this.world, host, ready) };
        });
        if (!isSame(nodes, this.nodes)) [this.nodes, this.nodeList] = [nodes, nodes.map(({ object }) => object)];
        return this.nodeList;
    }

    private listBudgets(): readonly object[] {
        const declared = this.world.budgets.map((budget) => {
            const { namespace = "default", states = [], ready = 0 } = this.workloads.get(budget.owner) ?? {};
            return budgetObject(budget, namespace, states.filter(({ pod }) => !pod?.isReleased).length, ready);
        });
        return [...(this.world.rook?.budgets() ?? []), ...declared];
    }

    private update(): void {
        const { world } = this;
        settle(world);
        const states: PodState[] = [];
        for (const pod of world.pods.values()) states.push(replicaState(world, pod, this.states[states.length]));
        for (const host of world.hasDaemonSet ? world.hosts.values() : []) {
            if (!host.hasNode) continue;
            const [known, node] = [this.states[states.length], host.host.name];
            const ready = isUp(world, host) && world.now >= host.readyAt && !isMarkedUnready(world, host);
            const isKnown = known?.pod === undefined && known?.node === node && known.isReady === ready;
            states.push(isKnown ? known : { node, isReady: ready, object: daemonPodObject(world, node, ready) });
        }
        if (isSame(states, this.states)) return;
        const before = this.workloads;
        this.workloads = new Map();
        for (const [name, own] of Map.groupBy(states, ({ pod }) => pod?.owner ?? DAEMON)) {
            const known = before.get(name);
            this.workloads.set(name, known && isSame(known.states, own) ? known : workloadOf(world, name, own));
        }
        this.states = states;
        this.lists.clear();
    }
}

function replicaState(world: World, pod: SimPod, known: PodState | undefined): PodState {
    const { node, replaced, evictedFrom } = pod;
    const isReady = isServing(world, node, pod.readyAt);
    const isEnding = replaced !== undefined && world.now < (world.hosts.get(evictedFrom!)?.pausedUntil ?? 0);
    const isKnown = known?.pod === pod && known.node === node && known.replaced === replaced;
    if (isKnown && known.isReady === isReady && known.isEnding === isEnding) return known;
    return { pod, node, replaced, isReady, isEnding, object: podObject(world, pod, isReady) };
}

function workloadOf(world: World, name: string, states: readonly PodState[]): Workload {
    const { namespace } = states[0]!.object.metadata;
    const controlled = states.filter(({ pod }) => pod && !pod.isReleased);
    const pods = controlled.map(({ pod }) => pod!);
    const ready = states.filter(({ isReady }) => isReady).length;
    const owners =
        pods.length > 0 ? [workloadObject(world, pods, controlled.filter(({ isReady }) => isReady).length)] : [];
    const deployments = owners.filter(({ kind }) => kind === "Deployment");
    const objects = {
        "apps/v1/deployments": deployments,
        "apps/v1/replicasets": deployments.map(replicaSetObject),
        "apps/v1/statefulsets": owners.filter(({ kind }) => kind === "StatefulSet"),
        "v1/services": [serviceObject(namespace, name)],
        "discovery.k8s.io/v1/endpointslices": [sliceObject(namespace, name, states.flatMap(endpointsOf))],
        "v1/persistentvolumes": pods.filter(hasClaim).map(volumeObject),
    };
    return { states, namespace, ready, objects };
}

function endpointsOf({ pod, node, isReady, isEnding, object: { metadata } }: PodState): object[] {
    const own =
        node === undefined ? [] : [endpointOf(metadata.name, metadata.uid, node, isReady ? "ready" : "unready")];
    if (!isEnding) return own;
    const previous = { ...pod!, replaced: pod!.replaced! - 1 };
    return [...own, endpointOf(nameOf(previous), uidOf(previous), pod!.evictedFrom!, "terminating")];
}

function isSame(one: readonly unknown[], other: readonly unknown[]): boolean {
    return one.length === other.length && one.every((each, index) => each === other[index]);
}
