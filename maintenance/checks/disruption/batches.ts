import { outagesOf } from "../../cluster/outages";
import { byZone, hostZones } from "../../cluster/zones";
import type { DisruptionFacts } from "../../facts/disruption/disruptionFacts";
import { BATCH_CHECKS } from "../checks";
import { capacity } from "./capacity";
import { fitTogether } from "./fitTogether";

/**
 * A worker may be added to any of this many most recent batches of its zone, so that a conflict between two hosts
 * leaves no batch half empty.
 */
const OPEN_BATCHES = 8;

/** What limits a batch besides the facts. */
export interface BatchOptions {
    readonly maxParallelWorkers: number;
    readonly runId: string;
    /** No pod moves, so no capacity is needed. PDBs still count: a kubelet that restarts may report its pods as unready for a moment. */
    readonly isInPlace?: boolean;
}

/**
 * Groups workers into batches that can go down at the same time: zone by zone, and in the given order as far as
 * possible. Pure.
 */
export function batches(
    workers: readonly string[],
    facts: DisruptionFacts,
    { maxParallelWorkers, runId, isInPlace = false }: BatchOptions,
): string[][] {
    const checks = BATCH_CHECKS.filter((check) => !isInPlace || (check !== capacity && check !== fitTogether));
    // No other host could be drained or verified during an outage.
    const alone = new Set(workers.filter((host) => outagesOf(facts.inventory, host).length > 0));
    const fits = (goingDown: readonly string[]) =>
        goingDown.length <= maxParallelWorkers &&
        !goingDown.some((host) => alone.has(host)) &&
        checks.every(({ findings }) => findings({ ...facts, runId, goingDown }).length === 0);
    const zones = hostZones(facts);
    return byZone(workers, (host) => zones.get(host)).flatMap((sameZone) => {
        const groups: string[][] = [];
        for (const worker of sameZone) {
            const open = groups.slice(zones.has(worker) ? -OPEN_BATCHES : -1);
            const group = open.find((each) => fits([...each, worker]));
            if (group === undefined) groups.push([worker]);
            else group.push(worker);
        }
        return groups;
    });
}
