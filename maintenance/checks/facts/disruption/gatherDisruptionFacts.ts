import { Duration } from "../../../../model/duration";
import { inventoryHosts, type ClusterInventory } from "../../../../model/inventory";
import { errorLine } from "../../../base/errors";
import { untilOrLast } from "../../../base/until";
import { distributionOf } from "../../../ports/distributions/distribution";
import { type DisruptionFacts, hostZones, type PodFacts } from "../../../ports/disruptionFacts";
import type { ClusterPorts } from "../../../ports/clusterPorts";
import { ownerKey } from "../../../drain/objects/podOwners";
import { boundTest, type BudgetView, type EvictablePod, type PodFault, type SurgeSettings } from "../../../ports/pods";
import { baselineOf } from "../../../ports/runBaseline";
import type { NodeView } from "../../../ports/nodes";
import { isSingleNode } from "../../../ports/outages";
import type { Report } from "../../../ports/report";
import { readDownServers } from "./readDownServers";
import { tryEvictions } from "../../../drain/evictions/tryEvictions";
import { gatherRisks } from "../../../drain/podRisks";
import { queryEach } from "../../../base/concurrently";
import { evictable } from "../../../drain/evictablePods";
import { rookLayout } from "../../../drain/volumes/rookLayout";
import { podFaults } from "../../../drain/podFaults";
import { readBudgets } from "../../../drain/evictions/budgets";
import { podObstacles } from "../../../drain/podObstacles";
import { singlePods } from "../../../drain/replacements/surgeObstacles";

/** The time allowed for a pod that is being replaced to become ready. */
const SETTLING = Duration.seconds(30);

export interface FactsWanted {
    /** Nodes whose pods would be evicted. */
    readonly drained: readonly string[];
    /** The hosts to query for whether they need a reboot. */
    readonly rebootRequiredOf: readonly string[];
    /** The hosts that this run has taken down, which are not queried. */
    readonly inProgress: readonly string[];
    /**
     * Set before a plan. It adds the pods that cannot be evicted, and the unhealthy pods on which a drain would time
     * out. `report` receives progress while pods that are starting get time to become ready.
     */
    readonly beforePlan?: {
        readonly report: Report;
        /** With `--strict`, existing faults are not accepted as a baseline. */
        readonly strict?: boolean | undefined;
        readonly surge?: SurgeSettings;
        /** More nodes whose DaemonSet and static pods the run waits for. */
        readonly restarted?: readonly string[];
    };
}

/**
 * Gathers everything that the plan and the gates evaluate, and changes nothing. An unreachable host is recorded as a
 * fact.
 * @param given by default, only the cluster's health
 * @throws if the Kubernetes API or the load balancers' state cannot be read at all
 */
export async function gatherDisruptionFacts(
    inventory: ClusterInventory,
    ports: ClusterPorts,
    given: Partial<FactsWanted> = {},
): Promise<DisruptionFacts> {
    const wanted: FactsWanted = { drained: [], rebootRequiredOf: [], inProgress: [], ...given };
    const { drained, beforePlan } = wanted;
    const [hosts, cluster] = await Promise.all([
        hostFacts(inventory, ports, wanted),
        clusterFacts(inventory, ports, drained),
    ]);
    // What follows depends on pods, so those that are starting get their time first.
    const faults = beforePlan ? await faultsBeforePlan(cluster.nodes, drained, ports, beforePlan) : [];
    const [pods, traffic] = await Promise.all([
        drainFacts({ inventory, nodes: cluster.nodes, faults }, ports, wanted),
        beforePlan && trafficFacts(inventory, ports, cluster.balancers, wanted),
    ]);
    const { downServers, ...routes } = traffic ?? {};
    const baseline =
        beforePlan && !beforePlan.strict
            ? { ...baselineOf(faults, cordonedWorkers(inventory, cluster.nodes)), ...(downServers && { downServers }) }
            : undefined;
    const balancers = cluster.balancers.map((view) => ({
        ...view,
        servers: view.servers.filter(({ host }) => isInService(inventory, host)),
    }));
    const isIngressDown = balancers
        .flatMap(({ servers }) => servers)
        .some(({ purpose, up }) => purpose === "ingress" && !up);
    const movable = isIngressDown && { movableIngress: await ports.services.movableIngress() };
    return { inventory, ...hosts, ...cluster, ...pods, ...routes, ...movable, balancers, faults, baseline };
}

function isInService({ outOfService }: ClusterInventory, host: string): boolean {
    return !outOfService?.includes(host);
}

/** What the hosts say over SSH. */
async function hostFacts(inventory: ClusterInventory, { hosts }: ClusterPorts, wanted: FactsWanted) {
    const { rebootRequiredOf, inProgress } = wanted;
    const queried = inventory.hosts.map(({ name }) => name).filter((name) => !inProgress.includes(name));
    const controlPlanes = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    const [boots, sentinels, apiServers] = await Promise.all([
        queryEach(queried, (name) => hosts.bootId(name)),
        queryEach(rebootRequiredOf, (name) => hosts.rebootRequired(name)),
        queryEach(controlPlanes, (name) => hosts.unreadyApiServer(name)),
    ]);
    const hostsReporting = (answer: boolean | undefined): string[] =>
        rebootRequiredOf.filter((name) => name in sentinels.answers && sentinels.answers[name] === answer);
    return {
        unreachable: { ...sentinels.failed, ...boots.failed },
        rebootRequired: hostsReporting(true),
        rebootUnknown: hostsReporting(undefined),
        bootIds: boots.answers,
        apiServers: { ...apiServers.answers, ...apiServers.failed },
    };
}

/** The nodes, etcd, the load balancers and the VIP. */
async function clusterFacts(inventory: ClusterInventory, ports: ClusterPorts, drained: readonly string[]) {
    const [nodes, etcd, balancers, addressOwners, rebooters] = await Promise.all([
        // Requests are needed only to check the capacity for evicted pods.
        ports.nodes.list({ withRequests: drained.length > 0 }),
        ports.etcd.view().catch(errorLine),
        ports.balancers.observe(),
        ports.virtualAddress.owners(),
        ports.nodes.rebooters(),
    ]);
    return {
        nodes: nodes.filter(({ name }) => isInService(inventory, name)),
        etcd,
        balancers,
        addressOwners,
        rebooters,
    };
}

/** The pods that would be evicted, and before a plan, what their eviction would do. */
async function drainFacts(
    { inventory, nodes, faults }: Pick<DisruptionFacts, "inventory" | "nodes" | "faults">,
    ports: ClusterPorts,
    { drained, beforePlan }: FactsWanted,
) {
    const evicted = isSingleNode(inventory) ? [] : drained;
    const pods = evicted.length === 0 ? [] : await evictable(ports.reads, evicted);
    const [podFacts, risks, health] = await Promise.all([
        queryPods(pods, evicted, ports, beforePlan !== undefined),
        beforePlan && gatherRisks(pods, ports),
        beforePlan && drained.length > 0 ? ports.health.results() : undefined,
    ]);
    const mayShareZone = evicted.length > 1 && hostZones({ inventory, nodes }).size > 0;
    const storageLayout = mayShareZone ? await readStorageLayout(podFacts.budgets, ports) : undefined;
    const singles = beforePlan ? await singlePods(ports, movablePods({ ...podFacts, faults }), beforePlan.surge) : [];
    return { ...podFacts, ...(storageLayout && { storageLayout }), ...risks, singles, health };
}

/** What a plan needs to know about the way from clients to the nodes. */
async function trafficFacts(
    inventory: ClusterInventory,
    ports: ClusterPorts,
    balancers: DisruptionFacts["balancers"],
    { drained, beforePlan }: FactsWanted,
) {
    const { hasAvailabilityGaps } = distributionOf(inventory);
    const drainsIngress = inventory.hosts.some(({ name, ingress }) => ingress && drained.includes(name));
    const [whyIngressInconclusive, vipObstacles, downServers, gaps] = await Promise.all([
        drainsIngress ? ports.hosts.whyIngressInconclusive().catch(errorLine) : undefined,
        ports.virtualAddress.obstacles?.(),
        hasAvailabilityGaps && !beforePlan?.strict ? readDownServers(balancers, ports) : undefined,
        hasAvailabilityGaps ? ports.balancers.gaps() : undefined,
    ]);
    return { whyIngressInconclusive, vipObstacles, downServers, ...(gaps && { gaps }) };
}

/**
 * Reads the failure domains of storage operators. A failure is safe to ignore: hosts with storage then go one at a
 * time.
 */
async function readStorageLayout(budgets: readonly BudgetView[], { reads }: ClusterPorts) {
    return budgets.some(({ isManaged }) => isManaged) ? rookLayout(reads, budgets).catch(() => undefined) : undefined;
}

/** A cordon of an unfinished run does not count. */
function cordonedWorkers(inventory: ClusterInventory, nodes: readonly NodeView[]): string[] {
    const workers = new Set(inventoryHosts(inventory, "worker").map(({ name }) => name));
    return nodes
        .filter(({ name, cordoned, cordonedByRun }) => cordoned && cordonedByRun === undefined && workers.has(name))
        .map(({ name }) => name);
}

/** The pods whose replacement can be expected to become ready on another node. */
function movablePods({
    pods,
    obstacles,
    faults,
}: Pick<DisruptionFacts, "pods" | "obstacles" | "faults">): EvictablePod[] {
    const isBound = boundTest(obstacles);
    const broken = new Set(faults.filter(({ ready }) => ready === 0).map(({ key }) => key));
    return pods.filter((pod) => !isBound(pod) && !broken.has(ownerKey(pod)));
}

/** A node that is not Ready has no ready pod, and is reported itself. */
async function faultsBeforePlan(
    nodes: readonly NodeView[],
    drained: readonly string[],
    ports: ClusterPorts,
    { report, restarted = [] }: NonNullable<FactsWanted["beforePlan"]>,
): Promise<readonly PodFault[]> {
    const wanted = new Set([...drained, ...restarted]);
    const ready = nodes.filter((node) => node.ready && wanted.has(node.name)).map(({ name }) => name);
    if (ready.length === 0) return [];
    const observe = async (): Promise<PodFault[]> =>
        (await podFaults(ports, ready)).filter((fault) => fault.ready === undefined || drained.includes(fault.node));
    return nodes.every((node) => node.ready) ? settledFaults(observe, ports, report) : observe();
}

/**
 * Reads the PDBs and, before a plan, tries the evictions. Call it after waiting for unready pods, because a PDB blocks
 * while it is short of one.
 * @param pods the pods that would be evicted from the drained nodes
 */
export async function queryPods(
    pods: readonly EvictablePod[],
    drained: readonly string[],
    ports: ClusterPorts,
    isBeforePlan: boolean,
) {
    const notQueried = { blocked: [], obstacles: [] };
    if (drained.length === 0) return { pods, budgets: [], ...notQueried };
    const budgets = await readBudgets(ports.reads);
    if (!isBeforePlan) return { pods, budgets, ...notQueried };
    const [tried, obstacles] = await Promise.all([tryEvictions(pods, budgets, ports), podObstacles(ports, drained)]);
    return { pods, budgets, ...tried, obstacles };
}

/** The faults that remain after pods that are starting have had half a minute. */
export function settledFaults(
    observe: () => Promise<readonly PodFault[]>,
    { clock }: Pick<ClusterPorts, "clock">,
    report: Report,
): Promise<readonly PodFault[]> {
    const recent = (faults: readonly PodFault[]): PodFault[] => faults.filter(({ isRecent }) => isRecent);
    return untilOrLast({
        deadline: SETTLING,
        clock,
        observe,
        satisfied: (faults) => recent(faults).length === 0,
        describe: (faults) => [...new Set(recent(faults).map(({ text }) => text))].join("; "),
        report,
    });
}

/**
 * Gathers only the facts about evicting one host's pods. It uses only the API, so no other host has to be reachable.
 * @throws if the API cannot be read
 */
export async function gatherPodFacts(ports: ClusterPorts, host: string, surge: SurgeSettings): Promise<PodFacts> {
    const [nodes, podFacts] = await Promise.all([
        ports.nodes.list({ withRequests: true }),
        evictable(ports.reads, [host]).then((pods) => queryPods(pods, [host], ports, true)),
    ]);
    const singles = await singlePods(ports, podFacts.pods, surge);
    return { nodes, ...podFacts, singles };
}
