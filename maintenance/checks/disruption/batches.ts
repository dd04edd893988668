import { outagesOf } from "../../cluster/outages";
import type { DisruptionFacts } from "../../facts/disruption/disruptionFacts";
import { TOGETHER } from "../checks";
import { capacity } from "./capacity";

/** What limits a batch besides the facts. */
export interface BatchOptions {
    readonly maxParallelWorkers: number;
    readonly runId: string;
    /** No pod moves, so no capacity is needed. PDBs still count: a kubelet that restarts may report its pods as unready for a moment. */
    readonly isInPlace?: boolean;
}

/** Workers in groups that may go at the same time, in the given order. Pure. */
export function batches(
    workers: readonly string[],
    facts: DisruptionFacts,
    { maxParallelWorkers, runId, isInPlace = false }: BatchOptions,
): string[][] {
    const checks = TOGETHER.filter((check) => !isInPlace || check !== capacity);
    // No other host could be drained or verified during an outage.
    const alone = new Set(workers.filter((host) => outagesOf(facts.inventory, host).length > 0));
    const fits = (going: readonly string[]) =>
        !going.some((host) => alone.has(host)) &&
        checks.every(({ findings }) => findings({ ...facts, runId, going }).length === 0);
    const groups: string[][] = [];
    for (const worker of workers) {
        const group = groups.at(-1);
        if (group !== undefined && group.length < maxParallelWorkers && fits([...group, worker])) group.push(worker);
        else groups.push([worker]);
    }
    return groups;
}
