import { kindToAwait, ownerKey } from "../objects/podOwners";
import { type BudgetView, type EvictablePod, nodesOf, type PodObstacle } from "../../ports/pods";
import { type BlockedPod, type DisruptionFacts, hostZones } from "../../ports/disruptionFacts";
import { blocker, type Check, type PlannedDisruption, joinWithAnd, staysUp } from "../../base/check";
import { groupedOnce } from "../../base/groupedOnce";
import { isStateless } from "./evictions";

const podsByNode = groupedOnce(({ node }: EvictablePod) => node);
const obstaclesByNode = groupedOnce(({ node }: PodObstacle) => node);
const blockedByNode = groupedOnce(({ pod }: BlockedPod) => pod.node);
const budgetsByNamespace = groupedOnce(({ namespace }: BudgetView) => namespace);

/** A pod that may hold a copy of some data. */
interface DataPod extends EvictablePod {
    readonly isBound: boolean;
    /** Whether the API server would refuse its eviction now. */
    readonly isBlocked: boolean;
    readonly budget: BudgetView | undefined;
    readonly domain: string | undefined;
}

/**
 * Hosts with stateful pods go down one at a time, because they may hold copies of the same data. Hosts of one zone may
 * share a batch if PDBs show that this is safe.
 */
export const oneStatefulHost: Check<DisruptionFacts> = {
    name: "one-stateful-host",
    title: "hosts with bound pods or operator-guarded pods go one at a time, unless they share a zone and PDBs allow more",

    findings(view) {
        const zones = hostZones(view);
        const [zone, ...others] = new Set(view.goingDown.map((host) => zones.get(host)));
        const hasSpareNode = view.nodes.some(
            ({ name, ready, cordoned, reserved }) =>
                ready && !cordoned && !reserved && zones.get(name) === zone && staysUp(view, name),
        );
        const hosts =
            zone === undefined || others.length > 0
                ? view.goingDown.filter((host) => isStateful(host, view))
                : conflictingHosts(view, hasSpareNode);
        return hosts.length < 2
            ? []
            : [blocker(`${joinWithAnd(hosts)} have stateful pods`, "drain them one at a time")];
    },
};

function isStateful(host: string, { obstacles, blocked }: DisruptionFacts): boolean {
    return (
        (obstaclesByNode(obstacles).get(host) ?? []).some(({ isBound }) => isBound) ||
        (blockedByNode(blocked).get(host) ?? []).some(({ pod }) => !isStateless(pod))
    );
}

/**
 * The hosts of a batch whose pods may hold copies of the same data. `batchFitsBudgets` checks how many pods of a PDB
 * may be down.
 * @param hasSpareNode whether another node of the zone stays up; without one, a pod with a zonal volume cannot move
 */
function conflictingHosts(view: DisruptionFacts & PlannedDisruption, hasSpareNode: boolean): string[] {
    const pods = view.goingDown.flatMap((host) => dataPods(host, view));
    // Operators spread the copies of one data set over several owners, such as a Deployment for each disk.
    const tied = pods.filter(({ isBound, isBlocked, domain }) => isBound || isBlocked || domain !== undefined);
    const conflicts = [
        ...[...Map.groupBy(tied, ({ namespace }) => namespace).values()].filter((same) => !areGuarded(same)),
        ...[...Map.groupBy(hasSpareNode ? tied : pods, ownerKey).values()].filter((same) => !areSpareReplicas(same)),
    ];
    return conflicts.map(nodesOf).find((hosts) => hosts.length > 1) ?? [];
}

/**
 * Whether PDBs show that these pods of a namespace may go down together. A PDB that blocks now does not show that:
 * Longhorn lifts those of all cordoned nodes unless a volume would lose its last replica. Nor does a PDB that selects
 * no other pod, such as that of a primary whose replica has another owner.
 */
function areGuarded(pods: readonly DataPod[]): boolean {
    const domains = new Set(pods.flatMap(({ domain }) => domain ?? []));
    const keepsAnother = (budget: BudgetView | undefined): boolean =>
        budget !== undefined && budget.pods.length > pods.filter((pod) => pod.budget === budget).length;
    return (
        domains.size <= 1 &&
        pods.every(({ domain, budget, isBlocked }) => domain !== undefined || (keepsAnother(budget) && !isBlocked))
    );
}

/**
 * Whether one PDB covers all these pods of an owner, and other replicas stay up. The PDB is needed because a drain
 * cannot tell how many pods a custom resource lacks.
 */
function areSpareReplicas(pods: readonly DataPod[]): boolean {
    const budget = pods[0]?.budget;
    return (
        budget !== undefined &&
        budget.pods.length > pods.length &&
        pods.every((pod) => pod.budget === budget && !(pod.isBound && kindToAwait(pod.owner) === undefined))
    );
}

function dataPods(host: string, { pods, obstacles, blocked, budgets, storageLayout }: DisruptionFacts): DataPod[] {
    const bound = (obstaclesByNode(obstacles).get(host) ?? []).filter(({ isBound }) => isBound).map(({ pod }) => pod);
    const refused = (blockedByNode(blocked).get(host) ?? []).map(({ pod }) => pod.uid);
    return (podsByNode(pods).get(host) ?? []).flatMap((pod) => {
        const isBound = bound.includes(`${pod.namespace}/${pod.name}`);
        const isBlocked = refused.includes(pod.uid);
        const domain = storageLayout?.domains[pod.uid];
        const hasData = isBound || domain !== undefined || (!isStateless(pod) && (isBlocked || pod.storage));
        if (!hasData || storageLayout?.dataless.includes(pod.uid)) return [];
        const budget = budgetsByNamespace(budgets)
            .get(pod.namespace)
            ?.find((each) => each.pods.includes(pod.uid));
        return [{ ...pod, isBound, isBlocked, budget, domain }];
    });
}
