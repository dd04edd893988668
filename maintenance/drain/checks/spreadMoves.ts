import { kindToAwait } from "../objects/podOwners";
import type { NodeView } from "../../ports/nodes";
import type { EvictablePod } from "../../ports/pods";
import type { Spread, SpreadWorkload } from "../../ports/spread";
import { amount, freeOn } from "./capacity";

// Decides which pod to evict so that a workload's spread improves. The scheduler chooses the new node; this only
// establishes that a better one exists.

/** The most workloads that move a pod at once. */
const PER_ROUND = 50;

/** The next step for a workload whose spread is violated. */
export interface SpreadMove {
    readonly workload: SpreadWorkload;
    /** The pod to evict, or why none can move safely, as a clause. */
    readonly pod: EvictablePod | string;
}

/** A spread with its pods counted by domain. */
interface Tally extends Spread {
    /** The pods in the domain of this node. */
    at(node: string): number;
    /** The fewest pods in a domain that can take another. */
    readonly least: number;
    /** The minimum against which the scheduler measures a strict skew. */
    readonly floor: number;
    readonly excess: number;
}

/** How many pods are beyond the skew that the workload's spreads allow; 0 if all are satisfied. Pure. */
export function excessOf(workload: SpreadWorkload): number {
    return talliesOf(workload).reduce((sum, { excess }) => sum + excess, 0);
}

/** The workload's spreads once one of its pods has moved. Pure. */
export function afterMove(workload: SpreadWorkload, from: string, to: string): SpreadWorkload {
    const moved = ({ placed }: Spread) => (placed.includes(from) ? placed.with(placed.indexOf(from), to) : placed);
    return { ...workload, spreads: workload.spreads.map((spread) => ({ ...spread, placed: moved(spread) })) };
}

/**
 * One move for each of these workloads, whose spread is violated, until a round is full. They can be made concurrently: no
 * two count on the same capacity. A workload is left out if its spread also counts the pods of an earlier one that moves. Pure.
 * @param nodes with their requests
 */
export function spreadMoves(workloads: readonly SpreadWorkload[], nodes: readonly NodeView[]): SpreadMove[] {
    const room = new Room(nodes);
    const changing = new Set<string>();
    let moving = 0;
    return workloads.flatMap((workload) => {
        if (moving === PER_ROUND || workload.spreads.some(({ id }) => changing.has(id))) return [];
        const pod = obstacleOf(workload) ?? podToMove(workload, room);
        if (typeof pod === "string") return { workload, pod };
        moving++;
        for (const { id } of workload.spreads) changing.add(id);
        return { workload, pod };
    });
}

function obstacleOf({ owner, pods, obstacle }: SpreadWorkload): string | undefined {
    if ([undefined, "StatefulSet"].includes(kindToAwait(owner)) || pods.some(({ storage }) => storage))
        return "it may have state";
    if (pods.some(({ serves }) => !serves)) return "not all of its pods are ready";
    return pods.length < 2 ? "it has only one pod" : obstacle;
}

function podToMove(workload: SpreadWorkload, room: Room): EvictablePod | string {
    const tallies = talliesOf(workload);
    const load = (node: string): number => tallies.reduce((sum, tally) => sum + tally.at(node), 0);
    const nodes = workload.nodes.toSorted((one, other) => load(one) - load(other));
    const podsOn = Map.groupBy(workload.pods, ({ node }) => node);
    let why = "no node satisfies all of its spread constraints";
    for (const from of nodes.toReversed()) {
        const [pod, sibling] = podsOn.get(from) ?? [];
        if (pod === undefined) continue;
        const better = nodes.filter(
            (to) =>
                tallies.some((tally) => tally.at(from) - tally.at(to) > tally.maxSkew) &&
                tallies.every((tally) => allows(tally, from, to)),
        );
        if (better.length === 0) continue;
        if (workload.hasNodeTraffic && sibling === undefined) why = `clients reach its pod through ${from}`;
        else if (better.some((to) => room.take(to, pod))) return pod;
        else why = "the emptier nodes have no room for its pod";
    }
    return why;
}

/** Whether a move keeps within this spread. A preferred one may stay violated, if it gets no worse. */
function allows({ domains, at, least, floor, maxSkew, strict }: Tally, from: string, to: string): boolean {
    const isWithin = domains.get(from) === domains.get(to);
    const after = at(to) + (isWithin ? 0 : 1);
    if (strict) return after - Math.min(floor, at(from) - 1) <= maxSkew;
    return isWithin || after <= at(from) || after - Math.min(least, at(from) - 1) <= maxSkew;
}

function talliesOf({ spreads }: SpreadWorkload): Tally[] {
    return spreads.map((spread) => {
        const { domains, all, open, placed, maxSkew, strict } = spread;
        const pods = Map.groupBy(placed, (node) => domains.get(node));
        // Only the domains with pods are visited, because a cluster has many more.
        const occupied = (among: Spread["all"]): number[] =>
            [...pods].flatMap(([domain, { length }]) => (among.has(domain) ? length : []));
        const fewest = (among: Spread["all"]): number =>
            occupied(among).length < among.size ? 0 : Math.min(...occupied(among));
        const least = fewest(open);
        return {
            ...spread,
            at: (node) => pods.get(domains.get(node))?.length ?? 0,
            least,
            floor: all.size < (strict?.minDomains ?? 0) ? 0 : fewest(all),
            excess: occupied(open).reduce((sum, each) => sum + Math.max(0, each - least - maxSkew), 0),
        };
    });
}

/** The free capacity of nodes, less the pods that are planned for them. */
class Room {
    private readonly nodes: ReadonlyMap<string, NodeView>;
    private readonly planned = new Map<string, readonly EvictablePod[]>();

    constructor(nodes: readonly NodeView[]) {
        this.nodes = new Map(nodes.map((node) => [node.name, node]));
    }

    /** Reserves room for a pod like this one. @returns whether the node has it */
    take(name: string, pod: EvictablePod): boolean {
        const node = this.nodes.get(name);
        const pods = [...(this.planned.get(name) ?? []), pod];
        const needed = (kind: string): number => pods.reduce((sum, { requests }) => sum + amount(requests, kind), 0);
        const kinds = ["cpu", "memory", ...Object.keys(pod.requests.extended ?? {})];
        if (!node?.ready || pods.length > node.freePodSlots || kinds.some((kind) => needed(kind) > freeOn(node, kind)))
            return false;
        this.planned.set(name, pods);
        return true;
    }
}
