import type { V1Pod } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import { shortList } from "../../base/shortList";
import { DeadlineError } from "../../base/until";
import { ownerLabel, releasedFrom, wantedPods } from "../../drain/objects/podOwners";
import { surgeObstacle } from "../../drain/replacements/surgeObstacles";
import { type SurgeState, surgeState, waitsForLease } from "../../drain/replacements/surgeState";
import type { EvictablePod } from "../../ports/pods";
import type { HostScope } from "../hostScope";
import { awaitNonePending } from "../waits";
import { workloadOf } from "../workloadRecord";

// A pod that is released from its ReplicaSet keeps serving, because its Services, NetworkPolicies and PDB still select
// it, while the ReplicaSet starts a replacement. The Deployment is not edited, so no controller has anything to revert.

/** The scheduler's longest back-off. */
const NO_ROOM_MILLISECONDS = 10_000;
/** How long a running replacement may be unready before it is taken to wait for the old pod's Lease. */
const LEASE_MILLISECONDS = 30_000;

/** Whether to release a workload's pods, of which this is one. @throws if the API cannot be read */
export async function canReplaceFirst(scope: HostScope, pod: EvictablePod): Promise<boolean> {
    const { ports, settings } = scope;
    const { bound, readyBefore } = workloadOf(scope, pod);
    if (bound.length > 0 || readyBefore === 0 || (await surgeObstacle(ports.reads, pod, settings))) return false;
    if ((await wantedPods(ports.reads, pod)) === 1) return true;
    // A PDB that forbids the eviction of one of several replicas is meant to stop the drain.
    return (await ports.pods.evict(pod, { dryRun: true })).kind === "evicted";
}

/** What the caller does with the pods of {@link replaceFirst}. */
export interface Replacing {
    /** The pause between two polls. */
    readonly interval?: Duration;
    /** The Deployment can do without this released pod. */
    onSpare(pod: EvictablePod): void;
    /** Whether to return now, and leave the released pods to a rollback. */
    isStopped?(): boolean;
    /** Why a replacement that has not become ready yet is not wanted, as a clause. */
    rejects?(replacement: V1Pod): string | undefined;
}

/**
 * Releases these pods of one Deployment, as many at once as its `maxSurge` allows across the batch, until each is spare.
 * It acts on what it reads in each poll, so it continues an interrupted attempt, and follows a rollout or an autoscaler.
 * @returns why the remaining pods were taken back, as a clause about the Deployment; undefined if there are none
 * @throws DeadlineError if no pod of the Deployment has become spare for the drain timeout; pods stay released then
 */
export async function replaceFirst(
    scope: HostScope,
    pods: readonly [EvictablePod, ...EvictablePod[]],
    { interval, onSpare, isStopped, rejects }: Replacing,
): Promise<string | undefined> {
    const { ports, settings, batch, spares } = scope;
    const [first] = pods;
    const workload = { ...first, readyBefore: workloadOf(scope, first).readyBefore };
    const spareUids = () => spares.leftBefore(first); // Of this Deployment, on all hosts of the batch.
    const whyStopWaiting = stallWatch(scope, rejects);
    let remaining: readonly EvictablePod[] = pods;
    let takeBackReason: string | undefined;
    let isEvicting = false;

    /** Hands over the spare pods, then releases more or takes the rest back. @returns what the rest wait for */
    const advance = async (): Promise<string[]> => {
        const state = await surgeState(ports.reads, workload, batch, spareUids);
        remaining = remaining.filter(({ uid }) => state?.pods.has(uid) && !isStopped?.());
        if (state === undefined) return [];
        isEvicting = [...spareUids()].some((uid) => releasedFrom(state.pods.get(uid) ?? {}));
        const released = remaining.filter(({ uid }) => releasedFrom(state.pods.get(uid) ?? {}));
        for (const pod of released) {
            if (state.availableWithout(pod.uid) < state.required) continue;
            spares.noteLeaving(pod);
            remaining = remaining.filter((each) => each !== pod);
            onSpare({ ...pod, isSpare: true });
        }
        // Unless waiting has become useless, release as many more as `maxSurge` allows.
        const waiting = remaining.find((pod) => released.includes(pod));
        if (waiting && takeBackReason === undefined) takeBackReason = await whyStopWaiting(state, waiting);
        for (const pod of remaining.filter((each) => !released.includes(each)).slice(0, Math.max(0, state.room))) {
            if (takeBackReason !== undefined) break;
            const denial = await ports.pods.release(pod, { dryRun: false });
            if (denial) takeBackReason = `denies a patch of its pod (${denial})`;
        }
        if (remaining.length > 0 && takeBackReason === undefined)
            return [`${ownerLabel(first)} has no ready replacement for ${shortList(remaining.map((pod) => pod.name))}`];
        for (const pod of remaining) await ports.pods.takeBack(pod);
        remaining = [];
        return [];
    };

    while (remaining.length > 0) {
        const before = spareUids().size;
        await awaitNonePending(scope, {
            what: `the replacements of the pods on ${scope.host.name}`,
            deadline: settings.deadlines.drain,
            ...(interval && { interval }),
            // `take` lets one host of the batch at a time advance this Deployment. Progress on any restarts the timeout.
            missing: () => spares.take(first, advance).then((missing) => (spareUids().size > before ? [] : missing)),
        }).catch((error: unknown) => {
            // A spare pod takes up room until its eviction, which has its own timeouts.
            if (!(error instanceof DeadlineError && isEvicting)) throw error;
            isEvicting = false;
        });
    }
    return takeBackReason;
}

/** Returns a function that says why waiting for a released pod's replacement is of no use: it is rejected, or stalls. */
function stallWatch({ ports: { reads, clock } }: HostScope, rejects: Replacing["rejects"]) {
    let [crowdedSince, startingSince] = [Infinity, Infinity];
    return async ({ pods, noRoom, starting, required }: SurgeState, old: EvictablePod): Promise<string | undefined> => {
        const rejection = starting && rejects?.(starting);
        if (rejection !== undefined) return rejection;
        const now = clock.monotonic();
        crowdedSince = noRoom === undefined ? Infinity : Math.min(crowdedSince, now);
        if (now - crowdedSince >= NO_ROOM_MILLISECONDS) return noRoom;
        startingSince = starting?.status?.phase === "Running" ? Math.min(startingSince, now) : Infinity;
        if (starting === undefined || required > 1 || now - startingSince < LEASE_MILLISECONDS) return undefined;
        startingSince = now;
        const isWaiting = await waitsForLease(reads, pods.get(old.uid) ?? {}, starting);
        return isWaiting ? "has a new pod that is not ready while the old one holds a Lease" : undefined;
    };
}
