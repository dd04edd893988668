import { isServingOwner, kindToAwait, ownerLabel, ownerKey } from "../drain/objects/podOwners";
import { boundTest, type EvictablePod, type PodIdentity, settledDisruptions, type Workload } from "../ports/pods";
import { primaryBudgets } from "../drain/evictions/primaries";
import { baselineOf, type RunBaseline } from "../ports/runBaseline";
import type { HostScope } from "./hostScope";
import { evictable } from "../drain/evictablePods";
import { podObstacles } from "../drain/podObstacles";
import { podFaults } from "../drain/podFaults";
import { readBudgets } from "../drain/evictions/budgets";
import { podRisks } from "../drain/podRisks";
import { countReplicas } from "../drain/replacements/missingReplicas";
import { unscheduledPods } from "../drain/replacements/replacementPods";
import { isForced } from "../drain/checks/forced";
import { consentOf } from "../drain/checks/losses";

// Records in the journal which workloads have pods on a node before it is cordoned, so that the run can wait for them
// to recover. A pod is "bound" if it can run only on that node.

/** The journal note with a host's {@link WorkloadRecord}s. */
export const WORKLOADS_NOTE = "workloads";
/** The journal note with the UIDs of the pods that had no node before the cordon, if there were any. */
const UNSCHEDULED_NOTE = "unscheduled";

/** A workload with pods on a node, just before the cordon. */
export interface WorkloadRecord extends Workload {
    /** Its ready pods that can run only on this node. */
    readonly bound: readonly PodIdentity[];
    /** Whether a PDB selects its pods. Set only for a custom resource, or a workload with bound pods. */
    readonly hasBudget?: boolean;
    /** UIDs of its pods with volumes whose PDB allowed no disruption, such as a primary. */
    readonly guarded?: readonly string[];
    /** By UID, the PDBs that selected exactly one of those pods. */
    readonly primaries?: Readonly<Record<string, string>>;
    /** Set by the drain if the scheduler has found no other node for a replacement pod. */
    readonly waitsForNode?: boolean;
}

/**
 * Records the workloads on the host's node in the journal, unless an interrupted attempt has.
 * @throws Error while a custom resource with a bound pod here has lost another since the plan: no eviction waits for that
 */
export async function recordWorkloads(scope: HostScope, baseline: RunBaseline | undefined): Promise<void> {
    const { host, ports, notes } = scope;
    if (notes.read(WORKLOADS_NOTE) !== undefined) return;
    const pods = (await evictable(ports.reads, [host.name])).filter(
        (pod) => isServingOwner(pod.owner) && !isForced(consentOf(scope), pod),
    );
    if (pods.length === 0) return;
    const before = baseline?.ready ?? {};
    const isBound = boundTest(await podObstacles(ports, [host.name]));
    const operated = pods.filter((pod) => pod.storage || isBound(pod) || kindToAwait(pod.owner) === undefined);
    const namespaces = [...new Set(operated.map(({ namespace }) => namespace))];
    const [faults, budgets] = await Promise.all([
        pods.some((pod) => ownerKey(pod) in before) ? podFaults(ports, [host.name]) : [],
        Promise.all(namespaces.map((namespace) => readBudgets(ports.reads, namespace))).then((all) => all.flat()),
    ]);
    // A custom resource replaces the pods of a service, but maybe not those that run to completion.
    const custom = pods.filter(({ owner }) => kindToAwait(owner) === undefined);
    const risks = custom.length === 0 ? {} : await podRisks(ports.reads, custom);
    const now = baselineOf(faults).ready;
    const exhausted = new Set(budgets.flatMap((budget) => (settledDisruptions(budget) > 0 ? [] : budget.pods)));
    const records: WorkloadRecord[] = [];
    for (const [key, own] of Map.groupBy(pods, ownerKey)) {
        const { namespace, owner } = own[0] as EvictablePod;
        const bound = own
            .filter((pod) => pod.serves && isBound(pod))
            .map(({ name, uid }) => ({ namespace, name, uid }));
        const guarded = own.filter(({ uid, storage }) => storage && exhausted.has(uid)).map(({ uid }) => uid);
        const primaries = primaryBudgets({ pods: own, budgets });
        const record = { namespace, owner, bound, guarded, ...(guarded.length > 0 && { primaries }) };
        const hasBudget = own.some(({ uid }) => budgets.some((budget) => budget.pods.includes(uid)));
        if (kindToAwait(owner) !== undefined)
            records.push({
                ...record,
                ...(hasBudget && bound.length > 0 && { hasBudget }),
                readyBefore: stricter(before[key], now[key]),
            });
        else if (hasBudget || bound.length > 0 || own.some(({ uid }) => risks[uid]?.runsToCompletion === false)) {
            const { ready, unready } = await countReplicas(ports.reads, record);
            const isWorse = baseline !== undefined && unready > 0 && ready < (before[key] ?? Infinity);
            if (isWorse && bound.length > 0)
                throw new Error(`${ownerLabel(record)} has ${ready} of ${ready + unready} pods ready`);
            // An only pod has no other replica that the wait would protect.
            if (hasBudget || bound.length > 0 || ready > 1) records.push({ ...record, hasBudget, readyBefore: ready });
        }
    }
    const unscheduled = await unscheduledPods(ports.reads);
    if (unscheduled.length > 0) await notes.write(UNSCHEDULED_NOTE, JSON.stringify(unscheduled));
    await notes.write(WORKLOADS_NOTE, JSON.stringify(records));
}

/** The number of ready pods to require: the higher of the planned and the current count. Undefined means all pods. */
function stricter(before: number | undefined, now: number | undefined): number | undefined {
    return before === undefined || now === undefined ? undefined : Math.max(before, now);
}

/** Reads the note. */
export function parseWorkloads(note = "[]"): readonly WorkloadRecord[] {
    return JSON.parse(note) as WorkloadRecord[];
}

/**
 * The record of a pod's workload, or its baseline if the pod appeared later. If the workload has a PDB and pods bound
 * to this node, `bound` includes those on the batch's other hosts, because the PDB limits them together.
 */
export function workloadOf(scope: HostScope, { namespace, owner }: Workload): WorkloadRecord {
    const { notes, settings, host, batch } = scope;
    const key = ownerKey({ namespace, owner });
    const recordOn = (name: string) =>
        parseWorkloads(notes.read(WORKLOADS_NOTE, name)).find((record) => ownerKey(record) === key);
    const own: WorkloadRecord = recordOn(host.name) ?? {
        namespace,
        owner,
        readyBefore: isForced(consentOf(scope), { namespace, owner }) ? 0 : settings.baseline?.ready[key],
        bound: [],
    };
    if (own.bound.length === 0 || !own.hasBudget) return own;
    const others = batch.filter((name) => name !== host.name).flatMap((name) => recordOn(name)?.bound ?? []);
    return { ...own, bound: [...own.bound, ...others] };
}

/** UIDs of the pods that had no node before the cordon. They do not wait for this one. */
export function unscheduledBefore({ notes }: HostScope, host?: string): ReadonlySet<string> {
    return new Set(JSON.parse(notes.read(UNSCHEDULED_NOTE, host) ?? "[]") as string[]);
}

/** Those that had no node before the batch's first cordon. A later host also finds the replacements of an earlier one. */
export function unscheduledBeforeBatch(scope: HostScope): ReadonlySet<string> {
    const recorded = scope.batch.filter((name) => scope.notes.read(WORKLOADS_NOTE, name) !== undefined);
    const lists = recorded.map((name) => unscheduledBefore(scope, name));
    return new Set([...unscheduledBefore(scope)].filter((uid) => lists.every((list) => list.has(uid))));
}
