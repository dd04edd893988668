import { errorLine } from "../../../base/errors";
import { type BatchLimit, batchSize } from "../../../ports/batchLimit";
import { type ClusterPorts, withCachedReads } from "../../../ports/clusterPorts";
import type { BatchFacts, DisruptionFacts } from "../../../ports/disruptionFacts";
import { servingPods } from "../../../drain/servingPods";
import { podRisks } from "../../../drain/podRisks";
import { evictable } from "../../../drain/evictablePods";
import { readBudgets } from "../../../drain/evictions/budgets";
import { podObstacles } from "../../../drain/podObstacles";

/** The workers that a run is going to group into batches. */
interface BatchesWanted {
    readonly maxParallelWorkers: BatchLimit;
    /** Workers whose pods keep running, and so are not among the facts. */
    readonly inPlace?: readonly string[];
}

/** Adds what only the choice of batches needs, if a batch can have several workers. Changes nothing, and never throws. */
export async function withBatchFacts<Facts extends DisruptionFacts>(
    facts: Facts,
    ports: ClusterPorts,
    { maxParallelWorkers, inPlace = [] }: BatchesWanted,
): Promise<Facts> {
    if (batchSize(maxParallelWorkers, facts.inventory) === 1) return facts;
    const surveyed = withCachedReads(ports);
    return { ...facts, forBatches: await gather(facts, surveyed, inPlace).catch(errorLine) };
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
