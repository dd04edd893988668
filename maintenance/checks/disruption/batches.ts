import { type BatchLimit, batchSize } from "../../ports/batchLimit";
import { outagesOf } from "../../ports/outages";
import { primariesLast } from "../../drain/evictions/primaries";
import { byZone, type DisruptionFacts, hostZones } from "../../ports/disruptionFacts";
import { BATCH_CHECKS } from "../checks";
import { capacity } from "../../drain/checks/capacity";
import { fitTogether } from "../../drain/checks/fitTogether";
import { oneIngress } from "./ingress";
import { oneMember } from "./oneMember";

/**
 * A worker may be added to any of this many most recent batches of its zone, so that a conflict between two hosts
 * leaves no batch half empty.
 */
const OPEN_BATCHES = 8;

/** What limits a batch besides the facts. */
export interface BatchOptions {
    readonly maxParallelWorkers: BatchLimit;
    readonly runId: string;
    /** No pod moves, so no capacity is needed. PDBs still count: a kubelet that restarts may report its pods as unready for a moment. */
    readonly isInPlace?: boolean;
}

/** Workers that can go down at the same time. */
export interface Batch {
    readonly hosts: string[];
    /** Why another worker of the zone could not join, although the batch is not full. */
    readonly limitedBy?: string;
}

/**
 * The steps for a plan's workers. The first worker goes alone, so that a bad kernel or package reaches only one host.
 * Its pods have to move twice, so it is one whose drain takes no workload down, if possible. Pure.
 */
export function workerSteps(
    workers: readonly string[],
    facts: DisruptionFacts,
    options: BatchOptions,
): (Batch & { readonly role: "worker" })[] {
    const zones = hostZones(facts);
    const [firstZone = [], ...otherZones] = byZone(workers, (host) => zones.get(host));
    const primaries = primariesLast(facts);
    const hasNoOutage = (host: string): boolean =>
        primaries(host, undefined) === 0 && !facts.singles.some(({ node }) => node === host);
    const first = firstZone.find(hasNoOutage) ?? firstZone[0];
    if (first === undefined) return [];
    const others = [firstZone, ...otherZones].flat().filter((host) => host !== first);
    return [{ hosts: [first] }, ...batches(others, facts, options)].map((batch) => ({ role: "worker", ...batch }));
}

/**
 * Groups workers into batches that can go down at the same time: zone by zone, and in the given order as far as
 * possible. Pure.
 */
export function batches(workers: readonly string[], facts: DisruptionFacts, options: BatchOptions): Batch[] {
    const size = batchSize(options.maxParallelWorkers, facts.inventory);
    const conflictIn = conflictTest(facts, options);
    const zones = hostZones(facts);
    const primaries = primariesLast(facts);
    return byZone(workers, (host) => zones.get(host)).flatMap((sameZone) => {
        const groups: { hosts: string[]; limitedBy?: string }[] = [];
        for (const worker of sameZone) {
            // The host of a database primary stays last, so that the primary switches over only once.
            const open = groups.slice(primaries(worker, undefined) > 0 ? -1 : -OPEN_BATCHES);
            const group = open.find((each) => {
                if (each.hosts.length >= size) return false;
                const conflict = conflictIn([...each.hosts, worker]);
                if (conflict !== undefined) each.limitedBy ??= conflict;
                return conflict === undefined;
            });
            if (group === undefined) groups.push({ hosts: [worker] });
            else group.hosts.push(worker);
        }
        return groups.map((group) => (group.hosts.length < size ? group : { hosts: group.hosts }));
    });
}

/** Returns a function that says why hosts cannot share a batch, or returns undefined if they can. */
function conflictTest(
    { forBatches, ...facts }: DisruptionFacts,
    { runId, isInPlace = false }: BatchOptions,
): (hosts: readonly string[]) => string | undefined {
    if (typeof forBatches === "string") return () => `the pods could not be checked (${forBatches})`;
    const checks = BATCH_CHECKS.filter((check) => !isInPlace || (check !== capacity && check !== fitTogether));
    return (goingDown) => {
        // No other host could be drained or verified during an outage.
        const [outage] = goingDown.flatMap((host) => outagesOf(facts.inventory, host));
        if (outage !== undefined) return outage.detail;
        const view = { ...facts, ...forBatches, runId, goingDown };
        for (const check of checks) {
            const [finding] = check.findings(view);
            // These two findings name the hosts, but not what they have in common.
            if (finding) return check === oneIngress || check === oneMember ? check.title : finding.found;
        }
        return undefined;
    };
}
