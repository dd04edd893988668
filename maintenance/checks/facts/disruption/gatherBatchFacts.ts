import { errorLine } from "../../../base/errorLine";
import { type BatchLimit, batchSize } from "../../../ports/batchLimit";
import type { ClusterPorts } from "../../../ports/clusterPorts";
import type { BatchFacts, DisruptionFacts } from "../../../ports/disruptionFacts";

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
    const surveyed = { ...ports, ...ports.survey?.() };
    return { ...facts, forBatches: await gather(facts, surveyed, inPlace).catch(errorLine) };
}

async function gather(facts: DisruptionFacts, ports: ClusterPorts, inPlace: readonly string[]): Promise<BatchFacts> {
    const serving = await ports.pods.serving(facts.nodes.map(({ name }) => name));
    if (inPlace.length === 0) return { serving, risks: facts.risks ?? (await ports.pods.risks(facts.pods)) };
    const [staying, budgets, obstacles] = await Promise.all([
        ports.pods.evictable(inPlace),
        ports.pods.budgets(),
        ports.pods.obstacles(inPlace),
    ]);
    return {
        serving,
        pods: [...facts.pods, ...staying],
        budgets,
        obstacles: [...facts.obstacles, ...obstacles],
        risks: { ...facts.risks, ...(await ports.pods.risks(staying)) },
    };
}
