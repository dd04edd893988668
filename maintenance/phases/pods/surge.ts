import { Duration } from "../../../model/duration";
import { ownerLabel } from "../../cluster/awaitedOwners";
import type { HostScope } from "../hostScope";
import type { EvictablePod } from "../../cluster/pods";
import type { AbandonedPod, SinglePod } from "../../cluster/rollouts";
import { unlessLockLost } from "../../base/lockErrors";
import type { Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import { awaitNonePending } from "../awaitNonePending";
import { retryWithdrawals } from "./moveTraffic";
import { retryUntilAccepted } from "../retryUntilAccepted";
import { drainStep } from "./drainStep";
import { orBlocked, podsThere } from "./evictPods";
import { SigtermDelay } from "./sigtermDelay";
import { terminationTimeout } from "./terminationTimeout";
import { workloadOf } from "../workloadRecord";

/** The journal note of the rollout restarts. Written before they are requested. */
export const SURGED_NOTE = "surged";
/** How long to wait for the batch's other hosts to be cordoned. One that is not by then was rolled back, or is done. */
const OTHERS_CORDONED = Duration.seconds(60);

/** A pod whose Deployment is being restarted. */
type Surged = Omit<SinglePod, "obstacle"> & {
    /** Identifies the restart, so that a resumed run does not request a second one. */
    readonly at: string;
};

/**
 * Moves the pods of single-replica Deployments with a rollout restart while the node is cordoned. The new pod is ready
 * elsewhere before the old one stops, which an eviction cannot achieve (kubernetes/kubernetes#48307, #66811). A rollout
 * that is already in progress finishes first, because it may move the pod. A pod whose restart is reverted or paused is
 * left to the drain.
 */
export const surge: Phase<HostScope> = {
    name: "surge",
    purpose: "pods",
    title: ({ host }) => `start replacements for the single-replica pods on ${host.name}`,
    shouldRun: ({ settings }) => settings.surge,

    run: drainStep(async (scope) => {
        const before = await surgingPods(scope);
        const isResumed = surgedBefore(scope).length > 0;
        if (before.length === 0 && !isResumed) return;
        await awaitOthersCordoned(scope);
        const next = "check why the new pod does not start (`kubectl rollout status`), then run again";
        await orBlocked(scope, next, async () => {
            await awaitRollouts(scope, [...before, ...surgedBefore(scope)]);
            const pods = await recordRestarts(scope, await surgingPods(scope));
            const old = (await podsThere(scope)).filter(({ uid }) => pods.some((pod) => pod.uid === uid));
            const start = async (): Promise<void> => {
                for (const pod of pods) await requestRestarts(scope, pod);
            };
            // The wait below reports a query that keeps failing.
            const abandoned = async () =>
                (await scope.ports.rollouts.abandoned(pods).catch(() => [])).map(({ uid }) => uid);
            await new SigtermDelay(scope).duringRollouts(old, start, () => retryWithdrawals(scope), abandoned);
            warnOfEvictions(scope, await awaitRollouts(scope, surgedBefore(scope), { gone: true }));
        });
        if (isResumed) await endPause(scope);
    }),

    /** The rollback only resumes kubelet. Rollouts that have started continue. */
    async undo(scope) {
        if (surgedBefore(scope).length > 0) await endPause(scope);
    },
};

/** An interrupted attempt may have left kubelet paused. If this fails, the host ends the pause by itself. */
async function endPause({ host, ports }: HostScope): Promise<void> {
    await ports.kubelets.resume(host.name).catch(unlessLockLost);
}

async function surgingPods(scope: HostScope): Promise<SinglePod[]> {
    const movable = (await podsThere(scope)).filter((pod) => {
        const { bound, readyBefore } = workloadOf(scope, pod);
        return bound.length === 0 && readyBefore !== 0;
    });
    const singles = await scope.ports.rollouts.singles(movable);
    return singles.filter(({ obstacle }) => obstacle === "");
}

function surgedBefore({ notes }: HostScope): readonly Surged[] {
    return JSON.parse(notes.read(SURGED_NOTE) ?? "[]") as Surged[];
}

/** Records restarts before they are requested. @returns the restarts, reusing those that an interrupted run recorded */
async function recordRestarts(scope: HostScope, pods: readonly SinglePod[]): Promise<readonly Surged[]> {
    const known = surgedBefore(scope);
    const at = scope.ports.clock.now().toISOString();
    const added = pods
        .filter(({ uid }) => !known.some((pod) => pod.uid === uid))
        .map(({ namespace, name, uid, owner, node }) => ({ namespace, name, uid, owner, node, at }));
    if (added.length > 0) await scope.notes.write(SURGED_NOTE, JSON.stringify([...known, ...added]));
    return [...known, ...added].filter(({ uid }) => pods.some((pod) => pod.uid === uid));
}

function requestRestarts(scope: HostScope, pod: Surged): Promise<void> {
    const wait = {
        what: `the rollout restart of ${ownerLabel(pod)} to be accepted`,
        deadline: scope.settings.deadlines.drain,
    };
    return retryUntilAccepted(scope, wait, () => scope.ports.rollouts.restart(pod, pod.at));
}

/** Waits for the batch's other cordons, because a new pod on one of those hosts would have to move again. */
async function awaitOthersCordoned(scope: HostScope): Promise<void> {
    const { host, batch, ports, progress } = scope;
    const others = batch.filter((name) => name !== host.name);
    if (others.length === 0) return;
    try {
        await awaitNonePending(scope, {
            what: `the other hosts of this step to be cordoned`,
            deadline: OTHERS_CORDONED,
            missing: async () => {
                const nodes = await Promise.all(others.map((name) => ports.nodes.node(name)));
                return nodes.flatMap((node) => (node?.cordoned === false ? [`${node.name} is not cordoned`] : []));
            },
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        progress.report(error.message);
    }
}

function warnOfEvictions(scope: HostScope, abandoned: readonly AbandonedPod[]): void {
    for (const pod of surgedBefore(scope)) {
        const reason = abandoned.find(({ uid }) => uid === pod.uid)?.reason;
        if (reason === undefined) continue;
        scope.progress.warn(
            `the rollout restart of ${ownerLabel(pod)} ${reason}; pod ${pod.name} is evicted instead, and the ` +
                "workload is down until its replacement is ready",
        );
    }
}

/**
 * @param gone whether the pods themselves must have left the host, and its Services
 * @returns the pods that no rollout replaces; they are not waited for
 */
async function awaitRollouts(
    scope: HostScope,
    all: readonly (SinglePod | Surged)[],
    { gone = false } = {},
): Promise<readonly AbandonedPod[]> {
    const { host, ports } = scope;
    const among = (pods: typeof all, there: readonly EvictablePod[]) =>
        there.filter(({ uid }) => pods.some((pod) => pod.uid === uid));
    const deadline = terminationTimeout(scope, among(all, await podsThere(scope)));
    let abandoned: readonly AbandonedPod[] = [];
    const missing = async () => {
        // The rollout stops the old pod as soon as the new one is ready.
        await retryWithdrawals(scope);
        abandoned = await ports.rollouts.abandoned(all);
        const pods = all.filter((pod) => !abandoned.some(({ uid }) => uid === pod.uid));
        const unfinished = await ports.rollouts.unfinished(pods);
        if (unfinished.length > 0 || !gone) return unfinished;
        const left = among(pods, await ports.pods.evictable([host.name]));
        if (left.length === 0) return ports.pods.unsettled(pods);
        return left.map(({ namespace, name, owner }) => `pod ${namespace}/${name} of ${owner} is still there`);
    };
    const what = `replacements for the single-replica pods on ${host.name}`;
    await awaitNonePending(scope, { what, deadline, missing });
    return abandoned;
}
