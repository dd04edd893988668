import { Duration } from "../../../model/duration";
import { coalesced } from "../../base/coalesced";
import { ownerKey } from "../../drain/objects/podOwners";
import { missingReplicas, unsettled } from "../../drain/replacements/missingReplicas";
import { type UnschedulablePod, unschedulablePods } from "../../drain/replacements/replacementPods";
import type { EvictablePod, EvictedPod, Workload } from "../../ports/pods";
import type { HostScope } from "../hostScope";
import { parseWorkloads, unscheduledBeforeBatch, WORKLOADS_NOTE } from "../workloadRecord";

/**
 * The scheduler's longest back-off. A pod that stays unschedulable for longer was retried after the evicted pod left.
 */
const RESCHEDULING = Duration.seconds(10);

/** The scope of a phase that moves pods off a cordoned node. */
export interface DrainScope extends HostScope {
    readonly waiting: WaitingPods;
}

/**
 * Tracks the replacements that the scheduler cannot place while the node is cordoned, whatever the rule. They wait for the
 * uncordon, like bound pods.
 */
export class WaitingPods {
    /** By UID, since when a pod has been unschedulable. */
    private since = new Map<string, number>();
    /** Keys of the workloads that have had a waiting pod. */
    private readonly owners = new Set<string>();
    private readonly query = coalesced(() => this.observe());

    constructor(private readonly scope: HostScope) {}

    /** Like {@link missingReplicas}, but does not require the waiting pods, unless no other pod would be left. */
    missingReplicas(workload: Workload): Promise<readonly string[]> {
        const { ports, settings } = this.scope;
        return this.excusing([workload], async ([excused = workload]) => {
            const missing = await missingReplicas(ports.reads, excused);
            if (missing.length > 0 || excused === workload || settings.acceptDowntime) return missing;
            // The plan has announced no downtime for these pods, because it could not know that they must wait for
            // this node.
            const last = await missingReplicas(ports.reads, { ...workload, readyBefore: 2, waiting: 0 });
            return last.map((text) => `${text}, and they fit on no other node; --accept-downtime evicts the last one`);
        });
    }

    /** Like {@link unsettled}, but does not require the waiting pods. */
    unsettled(evicted: readonly EvictedPod[]): Promise<readonly string[]> {
        return this.excusing(evicted, (excused) => unsettled(this.scope.ports.reads, excused));
    }

    /** Records the waiting workloads in the journal, so that the next host waits for them under every policy. */
    async record(): Promise<void> {
        if (this.owners.size === 0) return;
        const { notes } = this.scope;
        const records = parseWorkloads(notes.read(WORKLOADS_NOTE)).map((each) =>
            this.owners.has(ownerKey(each)) ? { ...each, waitsForNode: true } : each,
        );
        await notes.write(WORKLOADS_NOTE, JSON.stringify(records));
    }

    /** What `check` reports for these workloads once their waiting pods are not required. */
    private async excusing<W extends Workload>(
        workloads: readonly W[],
        check: (workloads: readonly W[]) => Promise<readonly string[]>,
    ): Promise<readonly string[]> {
        const missing = await check(workloads);
        const waiting = missing.length === 0 ? [] : await this.query();
        return waiting.length === 0 ? missing : check(workloads.map((each) => this.excuse(each, waiting)));
    }

    private excuse<W extends Workload>(workload: W, waiting: readonly UnschedulablePod[]): W {
        const { host, progress } = this.scope;
        const key = ownerKey(workload);
        const own = waiting.filter((pod) => ownerKey(pod) === key);
        if (own[0] === undefined || own.length <= (workload.waiting ?? 0)) return workload;
        const { namespace, name, verdict } = own[0];
        if (!this.owners.has(key))
            progress.warn(`pod ${namespace}/${name} fits on no other node, so it waits for ${host.name}: ${verdict}`);
        this.owners.add(key);
        return { ...workload, waiting: own.length };
    }

    private async observe(): Promise<readonly UnschedulablePod[]> {
        const { host, ports, settings, runId } = this.scope;
        // Runs without a baseline, that is, strict runs and host removals, tolerate no waiting pod.
        if (settings.baseline === undefined) return [];
        const before = unscheduledBeforeBatch(this.scope);
        const pods = (await unschedulablePods(ports)).filter(({ uid }) => !before.has(uid));
        const now = ports.clock.monotonic();
        this.since = new Map(pods.map(({ uid }) => [uid, this.since.get(uid) ?? now]));
        const settled = pods.filter(({ uid }) => now - (this.since.get(uid) ?? now) >= RESCHEDULING.milliseconds);
        // Pods can wait only for this run's cordon. A node that an operator has cordoned stays cordoned.
        return settled.length > 0 && (await ports.nodes.node(host.name))?.cordonedByRun === runId ? settled : [];
    }
}

/**
 * How long these pods may take to leave their host after an eviction: their grace period
 * (kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle, termination of pods) plus the drain timeout. Policy
 * `force` waits only for the drain timeout.
 */
export function terminationTimeout({ settings }: HostScope, pods: readonly EvictablePod[]): Duration {
    if (settings.policy === "force") return settings.deadlines.drain;
    const longest = Math.max(0, ...pods.map(({ graceSeconds }) => graceSeconds));
    return settings.deadlines.drain.plus(Duration.seconds(longest));
}
