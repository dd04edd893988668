import { errorLine } from "../../../base/errors";
import { type BatchLimit, batchSize } from "../../../ports/batchLimit";
import { type ClusterPorts, withCachedReads } from "../../../ports/clusterPorts";
import type { BatchFacts, DisruptionFacts } from "../../../ports/disruptionFacts";
import { servingPods } from "../../../drain/servingPods";
import { podRisks } from "../../../drain/podRisks";
import { evictable } from "../../../drain/evictablePods";
import { readBudgets } from "../../../drain/evictions/budgets";
import { podObstacles } from "../../../drain/podObstacles";
import { readEach } from "../../../base/concurrently";
import { ownerKey } from "../../../drain/objects/podOwners";
import { surgeObstacle } from "../../../drain/replacements/surgeObstacles";
import type { ClusterReads } from "../../../ports/clusterReads";
import { boundTest, type SurgeSettings } from "../../../ports/pods";
import { hasTightQuota } from "../../../drain/scheduling/quotas";
import { mayFindNoNode } from "../../../drain/scheduling/spreadWorkloads";

/** The workers that a run is going to group into batches. */
interface BatchesWanted extends Partial<SurgeSettings> {
    readonly maxParallelWorkers: BatchLimit;
    /** Workers whose pods keep running, and so are not among the facts. */
    readonly inPlace?: readonly string[];
}

/** Adds what only the choice of batches needs, if a batch can have several workers. Changes nothing, and never throws. */
export async function withBatchFacts<Facts extends DisruptionFacts>(
    facts: Facts,
    ports: ClusterPorts,
    { maxParallelWorkers, inPlace = [], surge = false, surgeShared }: BatchesWanted,
): Promise<Facts> {
    if (batchSize(maxParallelWorkers, facts.inventory) === 1) return facts;
    const surveyed = withCachedReads(ports);
    const forBatches = await gather(facts, surveyed, inPlace).catch(errorLine);
    // After a failure, every pod counts against its PDB.
    const replaced = surge ? await replacedFirst(surveyed.reads, facts, { surge, surgeShared }).catch(() => []) : [];
    return { ...facts, forBatches, replacedFirst: new Set(replaced.map(({ uid }) => uid)) };
}

/**
 * The ready pods under a PDB that get their replacement first, however many hosts are cordoned. One pod stands for its
 * Deployment, as in the drain.
 */
async function replacedFirst(reads: ClusterReads, facts: DisruptionFacts, settings: SurgeSettings) {
    const [covered, isBound] = [new Set(facts.budgets.flatMap(({ pods }) => pods)), boundTest(facts.obstacles)];
    const ready = facts.pods.filter(({ uid, serves }) => serves && covered.has(uid));
    const found = await readEach([...Map.groupBy(ready, ownerKey).values()], async (own) => {
        const [pod] = own;
        if (pod === undefined || own.some(isBound) || (await surgeObstacle(reads, pod, settings))) return [];
        const object = await reads.read("v1/pods", pod.name, pod.namespace);
        return object === undefined || mayFindNoNode(object) || (await hasTightQuota(reads, pod.namespace)) ? [] : own;
    });
    return found.flat();
}

async function gather(facts: DisruptionFacts, ports: ClusterPorts, inPlace: readonly string[]): Promise<BatchFacts> {
    const serving = await servingPods(
        ports.reads,
        facts.nodes.map(({ name }) => name),
    );
    if (inPlace.length === 0) return { serving, risks: facts.risks ?? (await podRisks(ports.reads, facts.pods)) };
    const [staying, budgets, obstacles] = await Promise.all([
        evictable(ports.reads, inPlace),
        readBudgets(ports.reads),
        podObstacles(ports, inPlace),
    ]);
    return {
        serving,
        pods: [...facts.pods, ...staying],
        budgets,
        obstacles: [...facts.obstacles, ...obstacles],
        risks: { ...facts.risks, ...(await podRisks(ports.reads, staying)) },
    };
}
