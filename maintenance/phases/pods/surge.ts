import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { coalesced } from "../../base/coalesced";
import { readEach } from "../../base/concurrently";
import { unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { kindToAwait, ownerKey, ownerLabel, wantedPods } from "../../drain/objects/podOwners";
import { releasedPods, surgeState } from "../../drain/replacements/surgeState";
import { type EvictablePod, podNames } from "../../ports/pods";
import type { HostScope } from "../hostScope";
import { awaitNonePending, ifTimedOut, orBlocked, retryUntilAccepted } from "../waits";
import { workloadOf } from "../workloadRecord";
import { drainStep } from "./drainStep";
import { rememberSurged, surgedBefore } from "./evictedPods";
import { Evictions } from "./evictOneAtATime";
import { awaitGone, podsThere, refuseHeld } from "./evictPods";
import { refuseLosses } from "./losses";
import { dependents, followTraffic } from "./moveTraffic";
import { canReplaceFirst, replaceFirst } from "./replaceFirst";
import { type DrainScope, WaitingPods } from "./waitingPods";
import { allLosses } from "../../drain/podVerdict";
import { hasTightQuota } from "../../drain/scheduling/quotas";
import type { ClusterReads } from "../../ports/clusterReads";

/** How long to wait for the batch's other hosts to be cordoned. One that is not by then was rolled back, or is done. */
const OTHERS_CORDONED = Duration.seconds(60);
/** For each wait of a rollback. */
const CLEANUP = Duration.seconds(30);
const NEXT =
    "the old pod keeps running; fix the new one, or raise --drain-timeout, then run again. If it fails only while the " +
    "old pod runs, start a run with --no-surge";

type Group = readonly [EvictablePod, ...EvictablePod[]];

/**
 * Moves the ready pods of Deployments off the cordoned node, each after its replacement is available, which an eviction
 * alone cannot achieve (kubernetes/kubernetes#48307, #66811). A pod that cannot move this way is left to the drain.
 */
export const surge: Phase<HostScope> = {
    name: "surge",
    purpose: "pods",
    title: ({ host }) => `replace the pods of Deployments on ${host.name}, each new one first`,
    shouldRun: ({ settings }) => settings.surge,

    run: drainStep(async (scope) => {
        await endInterrupted(scope);
        const groups = await surgingPods(scope);
        if (groups.length === 0) return;
        await awaitOthersCordoned(scope);
        await rememberSurged(scope, groups.flat());
        await awaitGone(scope, await replaceAll(scope, groups));
        await endSurges(scope);
    }),

    async undo(scope) {
        await endInterrupted(scope);
        await endSurges(scope);
    },
};

/** Removes what an interrupted attempt may have left, other than pods. A pause, and the hold of a surge, also end by themselves. */
async function endInterrupted(scope: HostScope): Promise<void> {
    const { host, ports } = scope;
    if (surgedBefore(scope).length > 0) await ports.kubelets.resume(host.name).catch(unlessLockLost);
    await ports.pods.removeHolds().catch(unlessLockLost);
}

/** By Deployment, the pods to replace first. */
async function surgingPods(scope: HostScope): Promise<Group[]> {
    const { host, ports, settings } = scope;
    const ready = (await podsThere(scope)).filter(({ serves, owner }) => serves && kindToAwait(owner) === "Deployment");
    const all = [...Map.groupBy(ready, ownerKey).values()] as unknown as Group[];
    const wait = { what: "an API server to list the Deployments", deadline: settings.deadlines.drain };
    return retryUntilAccepted(scope, wait, async () => {
        const begun = new Set((await releasedPods(ports.reads, host.name)).map(ownerKey));
        const chosen = await readEach(all, async ([pod]) => begun.has(ownerKey(pod)) || canReplaceFirst(scope, pod));
        return withoutRivals(
            ports.reads,
            all.filter((_, index) => chosen[index]),
        );
    });
}

/** Where a quota is tight, its room is for the only pods, because their eviction would be an outage. */
async function withoutRivals(reads: ClusterReads, groups: readonly Group[]): Promise<Group[]> {
    const kept = await readEach([...Map.groupBy(groups, ([pod]) => pod.namespace)], async ([namespace, own]) => {
        if (own.length === 1 || !(await hasTightQuota(reads, namespace))) return own;
        const wanted = await readEach(own, ([pod]) => wantedPods(reads, pod));
        return wanted.includes(1) ? own.filter((_, index) => wanted[index] === 1) : own;
    });
    return kept.flat();
}

/** Waits for the batch's other cordons, because a new pod on one of those hosts would have to move again. */
async function awaitOthersCordoned(scope: HostScope): Promise<void> {
    const { host, batch, ports, progress } = scope;
    const others = batch.filter((name) => name !== host.name);
    if (others.length === 0) return;
    await awaitNonePending(scope, {
        what: `the other hosts of this step to be cordoned`,
        deadline: OTHERS_CORDONED,
        missing: async () => {
            const nodes = await Promise.all(others.map((name) => ports.nodes.node(name)));
            return nodes.flatMap((node) => (node?.cordoned === false ? [`${node.name} is not cordoned`] : []));
        },
    }).catch(ifTimedOut(({ message }) => progress.report(message)));
}

/** @returns the pods that were evicted. No eviction is in flight when this returns or throws. */
async function replaceAll(scope: DrainScope, groups: readonly Group[]): Promise<EvictablePod[]> {
    const evictions = new Evictions(scope);
    const follow = coalesced(() => followTraffic(scope));
    const spare = new Map<EvictablePod, Promise<void>>();
    // The journal's note of losses takes one writer at a time.
    const oneByOne = pLimit(1);
    const evict = async (pod: EvictablePod): Promise<void> => {
        await follow();
        await oneByOne(() => refuseLosses(scope, [pod]));
        await evictions.evict(pod);
    };
    const failure = new AbortController();
    const fail = (error: unknown): void => failure.abort(error);
    const replacing = {
        // A poll costs three requests for each Deployment of each host, so more of them poll less often.
        interval: Duration.milliseconds(Math.round(250 * Math.sqrt(groups.length * scope.batch.length))),
        onSpare: (pod: EvictablePod) => void spare.set(pod, evict(pod).catch(fail)),
        isStopped: () => failure.signal.aborted || evictions.isOver(),
    };
    const replace = async (pods: Group): Promise<void> => {
        const why = await replaceFirst(scope, pods, replacing);
        if (why !== undefined) scope.progress.warn(`${ownerLabel(pods[0])} ${why}, so its pods are evicted instead`);
    };
    await Promise.all(groups.map((pods) => orBlocked(scope, NEXT, () => replace(pods)).catch(fail)));
    await Promise.all(spare.values());
    const held = await evictions.result();
    failure.signal.throwIfAborted();
    refuseHeld(scope, held);
    return [...spare.keys()];
}

/**
 * Leaves no released pod on the host. One that is spare is evicted, because its ReplicaSet would otherwise delete the
 * replacement without the SIGTERM delay. Any other is taken back, as is one with data, or with traffic that has not
 * moved. A failure is a warning.
 */
export async function endSurges(given: HostScope): Promise<void> {
    const { host, ports, settings, progress } = given;
    const deadlines = { ...settings.deadlines, drain: CLEANUP };
    const scope: HostScope = { ...given, settings: { ...settings, policy: "block", deadlines } };
    let pods: readonly EvictablePod[] = [];
    const end = async (): Promise<void> => {
        pods = await releasedPods(ports.reads, host.name);
        const evictions = new Evictions({ ...scope, waiting: new WaitingPods(scope) });
        const spare = new Set<string>();
        for (const pod of pods) {
            const workload = { ...pod, readyBefore: workloadOf(scope, pod).readyBefore || undefined };
            const state = await surgeState(ports.reads, workload, [host.name], () => spare);
            if (state !== undefined && state.availableWithout(pod.uid) >= state.required) spare.add(pod.uid);
        }
        for (const { pod } of await allLosses(ports, pods)) spare.delete(pod?.uid ?? "");
        for (const uid of (await dependents(scope)).flatMap((each) => each.pods)) spare.delete(uid);
        const leaving = pods.filter(({ uid }) => spare.has(uid));
        await Promise.all(leaving.map((pod) => evictions.evict({ ...pod, isSpare: true })));
        await evictions.result().catch(unlessLockLost);
        for (const pod of pods) await ports.pods.takeBack(pod);
    };
    const wait = { what: "an API server to take back the released pods", deadline: CLEANUP };
    await retryUntilAccepted(scope, wait, end).catch(
        ifTimedOut(({ message }) =>
            progress.warn(`${message}; \`quorate abort\` takes back ${podNames(pods) || "any that is left"}`),
        ),
    );
}
