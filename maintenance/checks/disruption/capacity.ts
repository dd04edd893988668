import { kindToAwait } from "../../cluster/awaitedOwners";
import type { NodeView, Resources } from "../../cluster/nodes";
import type { EvictablePod, PodObstacle } from "../../cluster/pods";
import type { PodFacts, DisruptionFacts } from "../../facts/disruption/disruptionFacts";
import { against, stays, type Check, type Finding, type Going } from "../check";
import { groupedOnce } from "../groupedOnce";

const podsByNode = groupedOnce(({ node }: EvictablePod) => node);
const obstaclesByPod = groupedOnce(({ pod }: PodObstacle) => pod);
/** What fits onto so many nodes fits onto all: a plan need not add hundreds up for each of them. */
const FEW = 16;

/** A batch evicts no more pods than their PDB allows. The pods of one failure domain count as one. */
export const budgetsTogether: Check<DisruptionFacts> = {
    name: "budgets-together",
    title: "budgets allow the pods of all hosts that go together to be away",

    findings(view) {
        if (view.going.length < 2) return [];
        const pods = leavingPods(view);
        const leaving = new Set(pods.map(({ uid }) => uid));
        const namespaces = new Set(pods.map(({ namespace }) => namespace));
        const disruptions = (uids: readonly string[]): number =>
            new Set(uids.filter((uid) => leaving.has(uid)).map((uid) => view.storageLayout?.domains[uid] ?? uid)).size;
        return view.budgets
            .filter(({ namespace }) => namespaces.has(namespace))
            .map((budget) => ({ ...budget, taken: disruptions(budget.pods) }))
            .filter(({ taken, disruptionsAllowed }) => taken > 1 && taken > disruptionsAllowed)
            .map(({ namespace, name, taken, disruptionsAllowed }) =>
                against(
                    `PodDisruptionBudget ${namespace}/${name} allows ${disruptionsAllowed} of the ${taken} pods on ${view.going.join(" and ")}`,
                    "reboot them one at a time",
                ),
            );
    },
};

/** What the leaving pods ask for fits onto the nodes that stay: by sums, by number, and each pod by itself (TRAPS 34). */
export const capacity: Check<PodFacts> = {
    name: "capacity",
    title: "the nodes that stay have room for the pods that move",

    findings(view) {
        const obstacles = obstaclesByPod(view.obstacles);
        const pods = leavingPods(view)
            .filter(
                (pod) =>
                    needsRoom(pod) && !obstacles.get(`${pod.namespace}/${pod.name}`)?.some(({ isBound }) => isBound),
            )
            .map(withoutQueued);
        if (pods.length === 0) return [];
        const others = nodesElsewhere(view);
        const isEasy = others.length > FEW && lackOfRoom(view, pods, others.slice(0, FEW)).length === 0;
        return isEasy ? [] : lackOfRoom(view, pods, others);
    },
};

function lackOfRoom(view: PodFacts & Going, pods: readonly EvictablePod[], others: readonly NodeView[]): Finding[] {
    const places = others.reduce((total, { podRoom }) => total + podRoom, 0);
    if (others.length > 0 && pods.length > places) {
        const found = `the pods on ${view.going.join(" and ")} are ${pods.length}, and the other nodes take ${places} more (kubelet's maxPods)`;
        return [against(found, "add a worker")];
    }
    // An extended resource that no node advertises is handled by a scheduler extender.
    const extended = [...new Set(pods.flatMap(({ requests }) => Object.keys(requests.extended ?? {})))];
    const kinds = [
        "cpu",
        "memory",
        ...extended.filter((kind) => view.nodes.some(({ allocatable }) => amount(allocatable, kind) > 0)),
    ];
    const needed = (kind: string): number => pods.reduce((sum, { requests }) => sum + amount(requests, kind), 0);
    const total = (kind: string): number => others.reduce((sum, node) => sum + freeOn(node, kind), 0);
    const short = kinds.filter((kind) => needed(kind) > total(kind));
    if (short.length > 0) {
        return short.map((kind) =>
            against(
                `the pods on ${view.going.join(" and ")} request ${inWords(kind, needed(kind))} and the other nodes have ${inWords(kind, total(kind))} free`,
                "add a worker, or lower requests",
            ),
        );
    }
    const stuck = pods.find(
        ({ requests }) => !others.some((node) => kinds.every((kind) => amount(requests, kind) <= freeOn(node, kind))),
    );
    if (stuck === undefined) return [];
    const pod = `pod ${stuck.namespace}/${stuck.name} of ${stuck.node}`;
    return [against(`${pod} fits onto no other node`, "add a worker, or lower its requests")];
}

/** Nobody makes a bare pod anew, one that is ending has its successor, and one that tolerates the cordon may come back. */
function needsRoom({ owner, ending, toleratesCordon }: EvictablePod): boolean {
    return owner !== "" && !ending && !toleratesCordon;
}

/** Jobs and workflows queue for GPUs, and no drain waits for them. */
function withoutQueued(pod: EvictablePod): EvictablePod {
    const { extended, ...requests } = pod.requests;
    return extended === undefined || kindToAwait(pod.owner) !== undefined ? pod : { ...pod, requests };
}

function leavingPods(view: PodFacts & Going): EvictablePod[] {
    const podsOf = podsByNode(view.pods);
    return view.going.flatMap((host) => podsOf.get(host) ?? []);
}

/**
 * Nodes that take any pod. Control planes with their taint only where one host goes and no other node stays: for the
 * few pods that tolerate it, such as those of cluster DNS; so all workers never go together. Other taints are not judged: a sum
 * that fits may still not schedule, and then the drain says so.
 */
function nodesElsewhere(view: PodFacts & Going): readonly NodeView[] {
    const open = view.nodes.filter(({ name, ready, cordoned }) => ready && !cordoned && stays(view, name));
    const preferred = open.filter(({ reserved }) => !reserved);
    return preferred.length > 0 || view.going.length > 1 ? preferred : open;
}

function freeOn({ allocatable, requested }: NodeView, kind: string): number {
    return Math.max(0, amount(allocatable, kind) - amount(requested, kind));
}

function amount(resources: Resources, kind: string): number {
    return kind === "cpu" || kind === "memory" ? resources[kind] : (resources.extended?.[kind] ?? 0);
}

function inWords(kind: string, value: number): string {
    if (kind === "cpu") return `${(value / 1000).toFixed(1)} CPU`;
    return kind.includes("/") ? `${value} ${kind}` : `${(value / 2 ** 30).toFixed(1)} GiB of ${kind}`;
}
