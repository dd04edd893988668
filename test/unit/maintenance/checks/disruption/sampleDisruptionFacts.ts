import type { DisruptionFacts } from "../../../../../maintenance/ports/disruptionFacts";
import type { ServerView } from "../../../../../maintenance/ports/balancers";
import type { NodeView } from "../../../../../maintenance/ports/nodes";
import type { EvictablePod } from "../../../../../maintenance/ports/pods";
import { inventoryHosts, inventoryMembers, type ClusterInventory } from "../../../../../model/inventory";
import { sampleInventory } from "../../../../fakes/sampleCluster";

const GIB = 2 ** 30;

/** A healthy node of the sample cluster. */
export function sampleNode(name: string, change: Partial<NodeView> = {}): NodeView {
    return {
        name,
        ready: true,
        notReadyReason: "",
        cordoned: false,
        cordonedByRun: undefined,
        notReadyTaints: [],
        avoided: false,
        reserved: /^cp/.test(name),
        bootId: `boot-of-${name}`,
        allocatable: { cpu: 2000, memory: 4 * GIB },
        requested: { cpu: 500, memory: GIB },
        freePodSlots: 100,
        ...change,
    };
}

/** A pod that a drain of this node has to move. */
export function samplePod(node: string, name: string, change: Partial<EvictablePod> = {}): EvictablePod {
    return {
        namespace: "shop",
        name,
        uid: name,
        node,
        owner: "Deployment/shop",
        storage: false,
        claims: [],
        toleratesCordon: false,
        started: true,
        ending: false,
        graceSeconds: 30,
        serves: true,
        requests: { cpu: 100, memory: GIB / 4 },
        ...change,
    };
}

/** The facts of the healthy sample cluster's eight hosts. The second member leads etcd, and lb1 has the VIP. */
export function sampleDisruptionFacts(
    change: Partial<DisruptionFacts> = {},
    inventory: ClusterInventory = sampleInventory(),
): DisruptionFacts {
    const controlPlanes = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    const members = inventoryMembers(inventory).map(({ name }) => name);
    const servers = (balancer: string) =>
        (["api", "ingress"] as const).flatMap((purpose) =>
            controlPlanes.map((host): ServerView => ({
                balancer,
                purpose,
                backend: purpose === "api" ? "k8s-api" : "ingress-http",
                host,
                administrative: "ready",
                up: true,
                sessions: 0,
            })),
        );
    return {
        inventory,
        unreachable: {},
        rebootRequired: [],
        rebootUnknown: [],
        bootIds: Object.fromEntries(inventory.hosts.map(({ name }) => [name, `boot-of-${name}`])),
        nodes: [...controlPlanes, "w1", "w2", "w3"].map((name) => sampleNode(name)),
        etcd: {
            members: members.map((host) => ({ host, id: host, started: true, learner: false, unhealthy: undefined })),
            leader: members[1],
            alarms: [],
        },
        apiServers: Object.fromEntries(controlPlanes.map((name) => [name, undefined])),
        balancers: ["lb1", "lb2"].map((balancer) => ({ balancer, unreachable: undefined, servers: servers(balancer) })),
        addressOwners: ["lb1"],
        pods: [],
        budgets: [],
        blocked: [],
        singles: [],
        forbidden: undefined,
        obstacles: [],
        faults: [],
        whyIngressInconclusive: undefined,
        ...change,
    };
}
