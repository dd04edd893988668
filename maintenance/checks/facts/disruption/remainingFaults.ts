import pLimit from "p-limit";
import type { ClusterInventory } from "../../../../model/inventory";
import { errorLine } from "../../../base/errors";
import { kindToAwait, ownerLabel, ownerKey } from "../../../drain/objects/podOwners";
import { type ClusterPorts, withCachedReads } from "../../../ports/clusterPorts";
import { ABANDONED_BY, drainOf } from "../../../ports/drains";
import type { Disrupted } from "../../../ports/faultRecord";
import { healthWarnings, newWarnings } from "../../../ports/health";
import type { Reachable } from "../../../ports/hosts";
import type { PodFault } from "../../../ports/pods";
import { readDownServers } from "./readDownServers";
import { podFaults } from "../../../drain/podFaults";
import type { ClusterReads } from "../../../ports/clusterReads";
import { unsettled, countReplicas } from "../../../drain/replacements/missingReplicas";

const PARALLEL = 20;

interface Remaining {
    readonly remaining: Disrupted;
    readonly texts: readonly string[];
}

/**
 * The part of a run's disruption that is still worse than before the run, and its description. A host that is down and
 * that the operator has removed or taken out of service is an accepted loss. So is a drained host, until `quorate undrain` verifies it,
 * unless it is stuck.
 * @throws when the API cannot be read
 */
export async function remainingFaults(
    { warnings, ...disrupted }: Disrupted,
    inventory: ClusterInventory,
    ports: ClusterPorts,
): Promise<Remaining> {
    const found = await nodeAndPodFaults(disrupted, inventory, ports);
    if (warnings === undefined) return found;
    const results = await ports.health.results();
    const isNew = (key: string): boolean => warnings.left?.includes(key) ?? !warnings.before.includes(key);
    const left = healthWarnings(results).filter(isNew);
    return {
        remaining: { ...found.remaining, ...(left.length > 0 && { warnings: { ...warnings, left } }) },
        texts: [...found.texts, ...newWarnings(results, isNew)],
    };
}

async function nodeAndPodFaults(
    disrupted: Disrupted,
    inventory: ClusterInventory,
    ports: ClusterPorts,
): Promise<Remaining> {
    const hosts = [...new Set([...disrupted.nodes, ...disrupted.workloads].map(({ host }) => host))];
    if (hosts.length === 0) return { remaining: disrupted, texts: [] };
    const cached = withCachedReads(ports);
    const { nodes, reads } = cached;
    const [listed, faults] = await Promise.all([nodes.list({ withRequests: false }), podFaults(cached, hosts)]);
    const ready = new Set(listed.filter((node) => node.ready).map(({ name }) => name));
    const inService = new Set(inventory.hosts.map(({ name }) => name));
    const limit = pLimit(PARALLEL);
    const hasServers = disrupted.nodes.some(({ downIn }) => downIn !== undefined);
    const down = hasServers ? await readDownServers(await ports.balancers.observe(), ports) : [];
    const ofNodes = await Promise.all(
        disrupted.nodes.map(async ({ host, unready, reached, downIn }) => {
            const drained = drainOf(inventory, host);
            if (drained?.by === ABANDONED_BY)
                return [
                    `${host} is out of service, because ${drained.reason} (\`quorate undrain ${host}\` returns it)`,
                ];
            if (!inService.has(host) || drained) return [];
            if (!ready.has(host)) return [`node ${host} is not Ready`];
            const lost = down.filter((server) => server.host === host && downIn?.includes(server.backend) === false);
            const own = [
                ...(await limit(() => nodes.unreadyLocalPods(host, undefined, unready))),
                ...lost.map(({ backend }) => `server ${backend}/${host} is down`),
            ];
            if (reached === undefined || own.length > 0) return own;
            return ports.hosts.reachable(host).then(
                (now) => lostNetwork(host, reached, now),
                (error: unknown) => [`the pod network of ${host} cannot be probed (${errorLine(error)})`],
            );
        }),
    );
    const ofWorkloads = await Promise.all(
        disrupted.workloads.map(async (workload) =>
            !drainOf(inventory, workload.host) && (inService.has(workload.host) || ready.has(workload.host))
                ? limit(shortfall, workload, faults, reads)
                : [],
        ),
    );
    const remaining = {
        ...disrupted,
        nodes: disrupted.nodes.filter((_, index) => ofNodes[index]?.length),
        workloads: disrupted.workloads.filter((_, index) => ofWorkloads[index]?.length),
    };
    return { remaining, texts: [...new Set([...ofNodes, ...ofWorkloads].flat())] };
}

function lostNetwork(host: string, before: Omit<Reachable, "pods">, now: Reachable): string[] {
    const nodes = (now.silentNodes ?? []).filter((node) => !before.silentNodes?.includes(node));
    const lost = [...(before.dns && !now.dns ? ["cluster DNS"] : []), ...nodes.map((node) => `pods on ${node}`)];
    return lost.length === 0 ? [] : [`${host} no longer reaches ${lost.join(", ")}`];
}

/** Queries the owner, because a pod that is pending, or was never created, is on no node. */
async function shortfall(
    workload: Disrupted["workloads"][number],
    faults: readonly PodFault[],
    reads: ClusterReads,
): Promise<readonly string[]> {
    const { readyBefore = Infinity, isGuarded } = workload;
    if (kindToAwait(workload.owner) !== undefined) {
        // The owner counts a crash-looping pod as available for a moment after each restart.
        const fault = faults.find(({ key, isDegraded }) => isDegraded && key === ownerKey(workload));
        return fault && (fault.ready ?? 0) < readyBefore ? [fault.text] : unsettled(reads, [workload]);
    }
    const { ready, unready } = await countReplicas(reads, workload);
    if (ready >= readyBefore || !(unready > 0 || (isGuarded && ready > 0))) return [];
    return [`${ownerLabel(workload)} has ${ready} of ${workload.readyBefore ?? ready + unready} pods ready`];
}
