import { kindToAwait } from "../objects/podOwners";
import type { NodeView, Resources } from "../../ports/nodes";
import type { EvictablePod, PodObstacle } from "../../ports/pods";
import type { PodFacts, DisruptionFacts } from "../../ports/disruptionFacts";
import { blocker, staysUp, type Check, type Finding, type PlannedDisruption } from "../../base/check";
import { groupedOnce } from "../../base/groupedOnce";
import { forceAdvice } from "./forced";

const podsByNode = groupedOnce(({ node }: EvictablePod) => node);
const obstaclesByPod = groupedOnce(({ pod }: PodObstacle) => pod);
/** If the pods fit on this many nodes, they fit on all, so a plan need not sum hundreds of nodes for each host. */
const SAMPLE_NODES = 16;

/**
 * A batch evicts no more pods than their PDB allows. The pods of one failure domain count as one. Pods that share one
 * host would leave it just the same without the batch. A pod that is replaced first is a spare, and does not count.
 */
export const batchFitsBudgets: Check<DisruptionFacts> = {
    name: "budgets-together",
    title: "budgets allow the pods of all hosts that go together to be away",

    findings(view) {
        if (view.goingDown.length < 2) return [];
        const pods = leavingPods(view).filter(({ uid }) => !view.replacedFirst?.has(uid));
        const leaving = new Map(pods.map(({ uid, node }) => [uid, node]));
        const namespaces = new Set(pods.map(({ namespace }) => namespace));
        const disruptions = (uids: readonly string[]): number =>
            new Set(uids.filter((uid) => leaving.has(uid)).map((uid) => view.storageLayout?.domains[uid] ?? uid)).size;
        const hostsOf = (uids: readonly string[]): string[] => {
            const hosts = new Set(uids.map((uid) => leaving.get(uid)));
            return view.goingDown.filter((host) => hosts.has(host));
        };
        return view.budgets
            .filter(({ namespace }) => namespaces.has(namespace))
            .map((budget) => ({ ...budget, taken: disruptions(budget.pods) }))
            .filter(({ taken, disruptionsAllowed }) => taken > 1 && taken > disruptionsAllowed)
            .map((budget) => ({ ...budget, hosts: hostsOf(budget.pods) }))
            .filter(({ hosts }) => hosts.length > 1)
            .map(({ namespace, name, taken, disruptionsAllowed, hosts }) =>
                blocker(
                    `PodDisruptionBudget ${namespace}/${name} allows ${disruptionsAllowed} of the ${taken} pods on ${hosts.join(" and ")}`,
                    "reboot them one at a time",
                ),
            );
    },
};

/**
 * The evicted pods' requests fit on the remaining nodes: in total, by pod count, and for each pod on its own (TRAPS
 * 34).
 */
export const capacity: Check<CapacityFacts> = {
    name: "capacity",
    title: "the nodes that stay have room for the pods that move",

    findings(view) {
        const pods = movingPods(view);
        if (pods.length === 0) return [];
        const others = remainingNodes(view);
        const fitsOnSample =
            others.length > SAMPLE_NODES && capacityFindings(view, pods, others.slice(0, SAMPLE_NODES)).length === 0;
        return fitsOnSample ? [] : capacityFindings(view, pods, others);
    },
};

/** What decides where pods fit. */
export type CapacityFacts = Pick<PodFacts, "nodes" | "pods" | "obstacles">;

/** The pods of the hosts that go down whose replacements need room on other nodes. */
export function movingPods(view: CapacityFacts & PlannedDisruption): EvictablePod[] {
    const obstacles = obstaclesByPod(view.obstacles);
    const isBound = (pod: EvictablePod) => obstacles.get(`${pod.namespace}/${pod.name}`)?.some((each) => each.isBound);
    return leavingPods(view)
        .filter((pod) => needsCapacity(pod) && !isBound(pod))
        .map(withoutQueued);
}

/** The resources that limit these pods. An extended one that no node advertises is handled by a scheduler extender. */
export function resourceKinds({ nodes }: CapacityFacts, pods: readonly EvictablePod[]): string[] {
    const extended = [...new Set(pods.flatMap(({ requests }) => Object.keys(requests.extended ?? {})))];
    return [
        "cpu",
        "memory",
        ...extended.filter((kind) => nodes.some(({ allocatable }) => amount(allocatable, kind) > 0)),
    ];
}

function capacityFindings(
    view: CapacityFacts & PlannedDisruption,
    pods: readonly EvictablePod[],
    others: readonly NodeView[],
): Finding[] {
    const freePodSlots = others.reduce((total, { freePodSlots }) => total + freePodSlots, 0);
    if (others.length > 0 && pods.length > freePodSlots) {
        const found = `the pods on ${view.goingDown.join(" and ")} are ${pods.length}, and the other nodes take ${freePodSlots} more (kubelet's maxPods)`;
        return [blocker(found, "add a worker")];
    }
    const kinds = resourceKinds(view, pods);
    const needed = (kind: string): number => pods.reduce((sum, { requests }) => sum + amount(requests, kind), 0);
    const total = (kind: string): number => others.reduce((sum, node) => sum + freeOn(node, kind), 0);
    const short = kinds.filter((kind) => needed(kind) > total(kind));
    if (short.length > 0) {
        return short.map((kind) =>
            blocker(
                `the pods on ${view.goingDown.join(" and ")} request ${formatAmount(kind, needed(kind))} and the other nodes have ${formatAmount(kind, total(kind))} free`,
                `add a worker, lower requests, or ${forceAdvice(undefined)}`,
            ),
        );
    }
    const stuck = pods.find(
        ({ requests }) => !others.some((node) => kinds.every((kind) => amount(requests, kind) <= freeOn(node, kind))),
    );
    if (stuck === undefined) return [];
    const pod = `pod ${stuck.namespace}/${stuck.name} of ${stuck.node}`;
    return [blocker(`${pod} fits onto no other node`, `add a worker, lower its requests, or ${forceAdvice(stuck)}`)];
}

/**
 * A bare pod is not recreated, a terminating pod already has its replacement, and a pod that tolerates the cordon may
 * return.
 */
function needsCapacity({ owner, ending, toleratesCordon }: EvictablePod): boolean {
    return owner !== "" && !ending && !toleratesCordon;
}

/** Jobs and workflows queue for GPUs, and no drain waits for them. */
function withoutQueued(pod: EvictablePod): EvictablePod {
    const { extended, ...requests } = pod.requests;
    return extended === undefined || kindToAwait(pod.owner) !== undefined ? pod : { ...pod, requests };
}

/** The pods of the hosts that go down. */
export function leavingPods(view: CapacityFacts & PlannedDisruption): EvictablePod[] {
    const podsOf = podsByNode(view.pods);
    return view.goingDown.flatMap((host) => podsOf.get(host) ?? []);
}

/**
 * The nodes that can take the evicted pods. Tainted control planes count only if a single host goes down and no other
 * node remains, for the few pods that tolerate the taint, such as CoreDNS. So all workers never go in one batch. Other
 * taints are ignored: pods that fit in total may still be unschedulable, which the drain then reports.
 */
export function remainingNodes(view: CapacityFacts & PlannedDisruption): readonly NodeView[] {
    const open = view.nodes.filter(({ name, ready, cordoned }) => ready && !cordoned && staysUp(view, name));
    const preferred = open.filter(({ reserved }) => !reserved);
    return preferred.length > 0 || view.goingDown.length > 1 ? preferred : open;
}

/** How much of a resource no pod of the node has requested. */
export function freeOn({ allocatable, requested }: NodeView, kind: string): number {
    return Math.max(0, amount(allocatable, kind) - amount(requested, kind));
}

/** CPU in millicores, memory in bytes, or an extended resource. */
export function amount(resources: Resources, kind: string): number {
    return kind === "cpu" || kind === "memory" ? resources[kind] : (resources.extended?.[kind] ?? 0);
}

function formatAmount(kind: string, value: number): string {
    if (kind === "cpu") return `${(value / 1000).toFixed(1)} CPU`;
    return kind.includes("/") ? `${value} ${kind}` : `${(value / 2 ** 30).toFixed(1)} GiB of ${kind}`;
}
