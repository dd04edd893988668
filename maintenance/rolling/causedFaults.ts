import { isDeepStrictEqual } from "node:util";
import { Duration } from "../../model/duration";
import { unlessLockLost } from "../base/errors";
import { untilOrLast } from "../base/until";
import { isServingOwner, kindToAwait, ownerKey } from "../drain/objects/podOwners";
import { markDrained } from "../ports/drains";
import type { Disrupted, FaultRecord } from "../ports/faultRecord";
import { distributionOf } from "../ports/distributions/distribution";
import { remainingFaults } from "../checks/facts/disruption/remainingFaults";
import { cordon } from "../phases/node/cordon";
import { recordedWorkloads } from "./awaitWorkloads";
import { hostsIn } from "../engine/journal/runState";
import { drainedHosts, plannedNodes } from "../engine/plan";
import type { PlanRun } from "../engine/action";
import type { RunSettings } from "../phases/runSettings";
import { evictable } from "../drain/evictablePods";

// Keeps a record in the cluster of what a run may have broken. Later runs are refused until that has recovered or the
// operator accepts it, so that they do not mistake it for an existing fault.

/** How long API errors are retried, in case an API server is restarting. */
const SETTLING = Duration.seconds(30);

/** Before these hosts are touched, records in the cluster what they may break: the process can die at any time. */
export async function recordDisruption(run: PlanRun, next: readonly string[]): Promise<void> {
    const nodes = plannedNodes(run.plan).filter((host) => next.includes(host));
    if (nodes.length === 0) return;
    await store(run, async () => {
        const pods = await evictable(
            run.ports.reads,
            drainedHosts(run.plan).filter((host) => next.includes(host)),
        );
        const workloads = pods
            .filter(({ owner }) => isServingOwner(owner))
            .map(({ node: host, namespace, owner }) => {
                return { host, namespace, owner, readyBefore: run.settings.baseline?.ready[`${namespace}/${owner}`] };
            });
        return disruptedBy(run, nodes, workloads);
    });
}

/** When a run ends, however it does, reduces its record to what has not recovered. @param returned drained hosts that it has verified */
export async function recordRemainingFaults(run: PlanRun, returned: readonly string[] = []): Promise<void> {
    if (plannedNodes(run.plan).length === 0) return;
    await store(
        run,
        async () => {
            // Read the drained hosts again, because this run may have added one.
            const inventory = markDrained(run.inventory, await run.ports.drains.read());
            return (await remainingFaults(disruptedBy(run, [], []), inventory, run.ports)).remaining;
        },
        returned,
    );
}

/** After `quorate undrain`, removes the verified host from the records of earlier runs, so that they are not blamed for later faults. */
function withoutVerified(record: FaultRecord, verified: readonly string[]): FaultRecord {
    const others = ({ host }: { readonly host: string }): boolean => !verified.includes(host);
    return Object.fromEntries(
        Object.entries(record).map(([id, each]) => [id, { ...each, nodes: each.nodes.filter(others) }]),
    );
}

/** What the run may have broken: the nodes that its journal has cordoned and the next nodes, with their workloads. */
function disruptedBy(run: PlanRun, nextNodes: readonly string[], nextWorkloads: Disrupted["workloads"]): Disrupted {
    const { baseline, reachable, healthWarnings: before }: RunSettings = run.settings;
    const verified = hostsIn(run.journal.entries, ["done"]);
    const cordoned = run.journal.entries.flatMap((entry) =>
        entry.kind === "phase" && entry.phase === cordon.name ? [entry.host] : [],
    );
    const evicted = recordedWorkloads(run).map(({ host, record }) => {
        const { namespace, owner, bound, hasBudget } = record;
        const isMovable = bound.length === 0 && kindToAwait(owner) !== undefined;
        const readyBefore = isMovable ? baseline?.ready[ownerKey(record)] : record.readyBefore;
        return { host, namespace, owner, readyBefore, isGuarded: hasBudget && bound.length > 0 };
    });
    return {
        ...(before && cordoned.length + nextNodes.length > 0 && { warnings: { before } }),
        nodes: [...new Set([...cordoned, ...nextNodes])].map((host) => ({
            host,
            unready: baseline?.unready[host] ?? [],
            ...(distributionOf(run.inventory).hasAvailabilityGaps && {
                downIn: (baseline?.downServers ?? [])
                    .filter((each) => each.host === host)
                    .map(({ backend }) => backend),
            }),
            reached: verified.includes(host) ? undefined : reachable?.[host],
        })),
        workloads: [...new Map([...nextWorkloads, ...evicted].map((each) => [ownerKey(each), each])).values()],
    };
}

/** A failure is a warning: admission control that rejects the ConfigMap must not prevent all maintenance. @throws LockLostError */
async function store(
    { ports, runId, settings, reporter }: PlanRun,
    observe: () => Promise<Disrupted>,
    returned: readonly string[] = [],
): Promise<void> {
    const { settledRuns = [] }: RunSettings = settings;
    const attempt = async (): Promise<string> => {
        const [before, own] = [await ports.faultRecord.read(), await observe()];
        const kept = Object.entries({ ...withoutVerified(before, returned), [runId]: own }).filter(
            ([id, { nodes, workloads, warnings }]) =>
                !settledRuns.includes(id) && (nodes.length + workloads.length > 0 || warnings !== undefined),
        );
        const after = Object.fromEntries(kept);
        if (!isDeepStrictEqual(before, after)) await ports.faultRecord.write(after);
        return "";
    };
    const failure = await untilOrLast({
        deadline: SETTLING,
        clock: ports.clock,
        observe: () => attempt().catch(unlessLockLost),
        satisfied: (why) => why === "",
    });
    if (failure !== "") reporter.warn(`could not record for later runs what this run disrupts: ${failure}`);
}
