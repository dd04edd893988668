import { batches } from "../checks/disruption/batches";
import type { PlanRun } from "../engine/action";
import { hostsIn } from "../engine/journal/runState";
import { plannedHosts } from "../engine/plan";
import { withBatchFacts } from "../checks/facts/disruption/gatherBatchFacts";
import { gatherDisruptionFacts, queryPods } from "../checks/facts/disruption/gatherDisruptionFacts";
import { withCachedReads } from "../ports/clusterPorts";

/**
 * Forms the next batch of a step from fresh facts, because pods have moved since the plan was made.
 * @param left the hosts of the step that may start
 * @param isInPlace whether their pods keep running
 */
export async function nextBatch(run: PlanRun, left: readonly string[], isInPlace: boolean): Promise<readonly string[]> {
    if (needsFirstWorker(run, left)) return left.slice(0, 1);
    const { inventory, ports, runId } = run;
    const { surge, surgeShared } = run.settings;
    const options = { maxParallelWorkers: left.length, runId, isInPlace, surge: surge && !isInPlace, surgeShared };
    const surveyed = withCachedReads(ports);
    try {
        const found = await gatherDisruptionFacts(inventory, surveyed, { drained: left });
        const facts = { ...found, ...(await queryPods(found.pods, left, surveyed, true)) };
        return batches(left, await withBatchFacts(facts, ports, options), options)[0]?.hosts ?? [];
    } catch {
        // Without facts, take a single host, whose own gate decides when it may start.
        return left.slice(0, 1);
    }
}

/** Whether the worker that the plan has first and alone was deferred or skipped, and no other has taken its place. */
function needsFirstWorker({ plan, journal }: PlanRun, left: readonly string[]): boolean {
    const own = plan.steps.find(({ role, hosts }) => role === "worker" && hosts.some((host) => left.includes(host)));
    const steps = plan.steps.filter(({ role, sequence }) => role === "worker" && sequence === own?.sequence);
    const done = hostsIn(journal.entries, ["done"]);
    return steps[0]?.hosts.length === 1 && !plannedHosts({ steps }).some((host) => done.includes(host));
}
