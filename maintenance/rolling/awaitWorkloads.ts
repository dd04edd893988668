import pLimit from "p-limit";
import type { Duration } from "../../model/duration";
import { HEALTH_TIMEOUT } from "../../model/resourceChecks";
import { errorLine } from "../base/errors";
import { AFTER_SLEEP } from "../base/until";
import { kindToAwait, ownerLabel, ownerKey } from "../drain/objects/podOwners";
import { type ClusterPorts, withCachedReads } from "../ports/clusterPorts";
import { healthFailures, newWarnings, requireUpdates } from "../ports/health";
import { summary } from "../phases/waits";
import { namedIn, replacementCauses } from "../phases/pods/replacementCauses";
import { parseWorkloads, type WorkloadRecord, WORKLOADS_NOTE } from "../phases/workloadRecord";
import { drainedHosts } from "../engine/plan";
import type { PlanRun } from "../engine/action";
import type { RunSettings } from "../phases/runSettings";
import { unsettled, countReplicas } from "../drain/replacements/missingReplicas";

/** Polls get rarer as a wait gets long: a check may list thousands of objects. */
const intervalAfter = (waited: number): number => Math.min(Math.max(1000, waited / 20), 10_000);
/** The least milliseconds between two lines about one wait. */
const LINE_EVERY = 10_000;
/** Requests in flight. With more conditions than this, one list of each resource serves them all. */
const PARALLEL = 20;

/** Something that has not recovered, and how long it may take. */
interface Pending {
    readonly text: string;
    readonly timeout: Duration;
    /** What to do at the timeout, if it may never recover. */
    readonly advice?: string;
}

/** @param waited milliseconds since the wait started */
type Condition = (ports: ClusterPorts, waited: number) => Promise<readonly Pending[]>;

/**
 * Between hosts: waits for the workloads of the nodes that the run has drained, and then for the health checks. No host
 * is in progress meanwhile, so a timeout or a signal leaves all of them in service.
 * @param next hosts whose DaemonSet and static pods must still be as ready as before the run
 * @returns what has not recovered; empty if everything has
 */
export async function awaitWorkloads(run: PlanRun, next: readonly string[]): Promise<string> {
    const drained = drainedHosts(run.plan);
    if (drained.length === 0) return "";
    const last = run.journal.entries.findLast((entry) => entry.kind === "host")?.host ?? "";
    const returned = drainedHosts({ steps: run.plan.steps.filter(({ hosts }) => hosts.includes(last)) });
    const pods = [
        ...recordedWorkloads(run).flatMap(({ host, record }) =>
            workloadConditions(run, record, returned.includes(host)),
        ),
        ...next.filter((host) => drained.includes(host)).map((host) => nodeCondition(run, host)),
    ];
    const missing = await awaitAll(run, pods);
    if (missing !== "") {
        const workloads = recordedWorkloads(run).map(({ record }) => record);
        return [missing, ...(await replacementCauses(run, namedIn(missing, workloads)))].join("; ");
    }
    return awaitAll(run, [healthCondition(run, returned.length > 0)]);
}

/**
 * The newest record of each workload, including those from hosts that were rolled back. Hosts that have left the
 * inventory are ignored, because the operator has accepted their loss.
 */
export function recordedWorkloads({ journal, inventory }: PlanRun): { host: string; record: WorkloadRecord }[] {
    const present = new Set(inventory.hosts.map(({ name }) => name));
    const all = journal.entries.flatMap((entry) =>
        entry.kind === "note" && entry.key === WORKLOADS_NOTE && present.has(entry.host)
            ? parseWorkloads(entry.value).map((record) => ({ host: entry.host, record }))
            : [],
    );
    return [...new Map(all.map((each) => [`${ownerKey(each.record)} ${each.record.bound.length > 0}`, each])).values()];
}

/** @param isNew whether the workload's node belongs to the last step */
function workloadConditions({ settings, reporter }: PlanRun, record: WorkloadRecord, isNew: boolean): Condition[] {
    const { policy, deadlines, baseline } = settings;
    const isBound = record.bound.length > 0 || record.waitsForNode === true;
    // Only policy `block` waits for a replacement on another node. The other policies continue without it.
    if (!isBound && policy !== "block") return [];
    const long = deadlines.health ?? HEALTH_TIMEOUT;
    if (kindToAwait(record.owner) !== undefined) {
        const workload = isBound ? record : { ...record, readyBefore: baseline?.ready[ownerKey(record)] };
        return [async ({ reads }) => pending(await unsettled(reads, [workload]), isBound ? long : deadlines.drain)];
    }
    // A custom resource, such as a workflow, may never replace its pod. One with a PDB and pods bound to the node must,
    // unless all its pods are gone.
    const isGuarded = isNew && isBound && record.hasBudget;
    const timeout = isNew ? Math.min(deadlines.ready.milliseconds, long.milliseconds) : 0;
    const condition: Condition = async ({ reads }, waited) => {
        const { ready, unready } = await countReplicas(reads, record);
        if (ready >= (record.readyBefore ?? 0)) return [];
        const text = `${ownerLabel(record)} has ${ready} of ${record.readyBefore} pods ready`;
        if (unready > 0 || (isGuarded && ready > 0) || waited < timeout) return pending([text], long);
        if (isNew) reporter.warn(`continuing although ${text}, because it creates no other`);
        return [];
    };
    return [condition];
}

/**
 * Waits for the DaemonSet and static pods of a next host. One that is broken before the reboot would keep the node
 * cordoned afterwards. A node that is down is left to the gate.
 */
function nodeCondition({ settings: { baseline, deadlines } }: PlanRun, host: string): Condition {
    return async ({ nodes }) => {
        if (baseline === undefined || !(await nodes.node(host))?.ready) return [];
        return pending(await nodes.unreadyLocalPods(host, undefined, baseline.unready[host]), deadlines.ready);
    };
}

function healthCondition({ settings, runId }: PlanRun, hasNodeReturned: boolean): Condition {
    const updated = requireUpdates();
    const { healthWarnings: before }: RunSettings = settings;
    const isNew = (key: string): boolean => before?.includes(key) === false;
    const advice = `if the warning is harmless, start a run for any remaining hosts with \`--accept-faults ${runId}\``;
    return async ({ health }) => {
        const results = await health.results();
        return (hasNodeReturned ? updated(results) : results).flatMap((result): Pending[] => {
            const timeout = settings.deadlines.health ?? result.check.timeout;
            return [
                ...pending(healthFailures([result]), timeout),
                ...newWarnings([result], isNew).map((text) => ({ text, timeout, advice })),
            ];
        });
    };
}

function pending(texts: readonly string[], timeout: Duration): Pending[] {
    return texts.map((text) => ({ text, timeout }));
}

/**
 * Waits until each condition has held once. They need not hold at the same time, because a large cluster always has
 * some rollout in progress.
 */
async function awaitAll(
    { ports, stop, reporter, settings }: PlanRun,
    conditions: readonly Condition[],
): Promise<string> {
    const limit = pLimit(PARALLEL);
    const failed = (error: unknown): Pending[] => pending([errorLine(error)], settings.deadlines.ready);
    const start = ports.clock.monotonic();
    let open = conditions;
    let reported = { line: "", next: 0 };
    let overdueSince: number | undefined;
    for (;;) {
        const waited = ports.clock.monotonic() - start;
        const reading = open.length > PARALLEL ? withCachedReads(ports) : ports;
        const results = await Promise.all(open.map((each) => limit(() => each(reading, waited).catch(failed))));
        open = open.filter((_, index) => results[index]?.length !== 0);
        const line = summary([...new Set(results.flat().map(({ text }) => text))]);
        if (open.length === 0 || stop.reason !== undefined) return line;
        const overdue = results.flat().find(({ timeout }) => waited >= timeout.milliseconds);
        // One failed request late in a long wait, or after the machine has slept, is no reason to stop.
        overdueSince = overdue && (overdueSince ?? waited);
        if (overdue && waited - (overdueSince ?? waited) >= AFTER_SLEEP.milliseconds)
            return `timed out after ${overdue.timeout} waiting for workloads to recover: ${line}${overdue.advice ? `; ${overdue.advice}` : ""}`;
        if (line !== reported.line && waited >= reported.next) {
            reporter.line(`waiting: ${line}`);
            reported = { line, next: waited + LINE_EVERY };
        }
        await ports.clock.pause(intervalAfter(waited));
    }
}
