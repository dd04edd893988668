import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { inventoryHosts, type ClusterInventory } from "../../../model/inventory";
import { groupBy } from "../../../model/groupBy";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { DeadlineError, until } from "../../base/until";
import type { TakeOutFacts } from "./takeOutFacts";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import { ownerKey } from "../../cluster/ownerTurns";
import type { EvictablePod } from "../../cluster/pods";
import { tryEvictions } from "./tryEvictions";

/** Questions under way at once, per kind: hundreds of hosts must not cost the API server or this machine its breath. */
const PARALLEL = 20;
/** A pod that is just being replaced is ready after this time. */
const SETTLING = Duration.seconds(30);

export interface FactsWanted {
    /** Nodes whose pods would be evicted. */
    readonly drained: readonly string[];
    /** Hosts that are asked whether they need a reboot. */
    readonly sentinelOf: readonly string[];
    /** Hosts that are known to be down because of us. */
    readonly underWay: readonly string[];
    /**
     * Given before a plan: it is asked, too, which pods cannot be moved and what the drained nodes would wait for in
     * vain, and told while that may pass.
     */
    readonly beforePlan?: { readonly report: (line: string) => void };
}

/**
 * Asks everything that plan and gates judge; changes nothing. What does not answer becomes a fact.
 * @throws when the Kubernetes API or the balancers' state cannot be read at all
 */
export async function gatherTakeOutFacts(
    inventory: ClusterInventory,
    ports: ClusterPorts,
    { drained, sentinelOf, underWay, beforePlan }: FactsWanted,
): Promise<TakeOutFacts> {
    const asked = inventory.hosts.map(({ name }) => name).filter((name) => !underWay.includes(name));
    const controlPlanes = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    const [boots, sentinels, apiServers, nodes, etcd, balancers, addressOwners] = await Promise.all([
        askEach(asked, (name) => ports.hosts.bootId(name)),
        askEach(sentinelOf, (name) => ports.hosts.rebootRequired(name)),
        askEach(controlPlanes, (name) => ports.hosts.unreadyApiServer(name)),
        // Capacity is judged for pods that have to move.
        ports.nodes.list({ withRequests: drained.length > 0 }),
        ports.etcd.view().catch(errorLine),
        ports.balancers.observe(),
        ports.virtualAddress.owners(),
    ]);
    // What is short where a node is down is its consequence, and the node is told.
    const settling = nodes.every(({ ready }) => ready) ? beforePlan : undefined;
    const { pods, unwell } = await settledPods(drained, ports, settling);
    const podFacts = await askPods(pods, drained, ports, beforePlan !== undefined);
    const singles = beforePlan ? await ports.rollouts.singles(pods) : [];
    const proofs = inventory.hosts.some(({ name, ingress }) => ingress && drained.includes(name));
    const ingressDoubt = beforePlan && proofs ? await ports.hosts.ingressDoubt().catch(errorLine) : "";
    const unreachable = { ...sentinels.failed, ...boots.failed };
    const whoSays = (answer: boolean | undefined) =>
        sentinelOf.filter((name) => name in sentinels.answers && sentinels.answers[name] === answer);
    return {
        inventory,
        unreachable,
        rebootRequired: whoSays(true),
        rebootUnknown: whoSays(undefined),
        bootIds: boots.answers,
        nodes,
        etcd,
        apiServers: { ...apiServers.answers, ...apiServers.failed },
        balancers,
        addressOwners,
        ...podFacts,
        singles,
        unwell,
        ingressDoubt,
    };
}

/** The pods that would be evicted, as the last look found them, and what was not ready then. @param wait left out: one look */
async function settledPods(drained: readonly string[], ports: ClusterPorts, wait: FactsWanted["beforePlan"]) {
    let pods: readonly EvictablePod[] = [];
    if (drained.length === 0) return { pods, unwell: {} };
    if (wait === undefined) return { pods: await ports.pods.evictable(drained), unwell: {} };
    const look = async () => unwellHosts((pods = await ports.pods.evictable(drained)), drained, ports);
    const unwell = await lasting(look, ports.clock, wait.report);
    return { pods, unwell };
}

/**
 * Asked after the wait for pods that are not ready: a budget blocks as long as it is short of one.
 * @param pods those that would be evicted from the drained nodes
 */
export async function askPods(
    pods: readonly EvictablePod[],
    drained: readonly string[],
    ports: ClusterPorts,
    isBeforePlan: boolean,
) {
    const unasked = { blocked: [], forbidden: "", obstacles: [] };
    if (drained.length === 0) return { pods, budgets: [], ...unasked };
    const budgets = await ports.pods.budgets();
    if (!isBeforePlan) return { pods, budgets, ...unasked };
    const [tried, obstacles] = await Promise.all([tryEvictions(pods, budgets, ports), ports.pods.obstacles(drained)]);
    return { pods, budgets, ...tried, obstacles };
}

interface Answers<T> {
    readonly answers: Readonly<Record<string, T>>;
    /** Hosts that could not be asked, with the reason. */
    readonly failed: Readonly<Record<string, string>>;
}

async function askEach<T>(hosts: readonly string[], ask: (host: string) => Promise<T>): Promise<Answers<T>> {
    const limit = pLimit(PARALLEL);
    const answers: Record<string, T> = {};
    const failed: Record<string, string> = {};
    const asking = hosts.map((name) =>
        limit(async () => {
            try {
                answers[name] = await ask(name);
            } catch (error) {
                failed[name] = errorLine(error);
            }
        }),
    );
    await Promise.all(asking);
    return { answers, failed };
}

/** Own pods of a node that are not ready, and owners of its other pods that are short of some already. */
async function unwellHosts(
    pods: readonly EvictablePod[],
    drained: readonly string[],
    ports: ClusterPorts,
): Promise<Unwell> {
    const owners = [...new Map(pods.map((pod) => [ownerKey(pod), pod])).values()];
    // Without a uid its endpoints, which it still has, are no matter.
    const lacks = (asked: readonly EvictablePod[]) =>
        ports.pods.unsettled(asked.map(({ namespace, name, owner }) => ({ namespace, name, owner })));
    const [unready, ofAll] = await Promise.all([unreadyNodes(drained, ports), lacks(owners)]);
    if (ofAll.length === 0) return unready;
    const limit = pLimit(PARALLEL);
    const shortages = owners.map((pod) => limit(async () => [ownerKey(pod), await lacks([pod])] as const));
    const short = new Map(await Promise.all(shortages));
    const podsOf = groupBy(pods, ({ node }) => node);
    const hosts = drained.map((host) => {
        const here = new Set((podsOf.get(host) ?? []).map(ownerKey));
        return [host, [...(unready[host] ?? []), ...[...here].flatMap((owner) => short.get(owner) ?? [])]] as const;
    });
    return Object.fromEntries(hosts.filter(([, found]) => found.length > 0));
}

/** Own pods of these nodes that are not ready. */
export async function unreadyNodes(names: readonly string[], { nodes }: Pick<ClusterPorts, "nodes">): Promise<Unwell> {
    const limit = pLimit(PARALLEL);
    const asked = names.map((name) => limit(async () => [name, await nodes.unreadyWork(name)] as const));
    return Object.fromEntries((await Promise.all(asked)).filter(([, found]) => found.length > 0));
}

/** By host, in words; empty: nothing is wrong. */
export type Unwell = Readonly<Record<string, readonly string[]>>;

/** What of it does not pass by itself within half a minute. */
export async function lasting(
    look: () => Promise<Unwell>,
    clock: Clock,
    report: (line: string) => void,
): Promise<Unwell> {
    let found: Unwell = {};
    try {
        await until({
            what: "all pods to be ready",
            deadline: SETTLING,
            clock,
            observe: async () => (found = await look()),
            satisfied: (seen) => Object.keys(seen).length === 0,
            describe: (seen) => [...new Set(Object.values(seen).flat())].join("; "),
            report,
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
    }
    return found;
}
