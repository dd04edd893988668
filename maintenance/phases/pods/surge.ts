import { Duration } from "../../../model/duration";
import { ownerLabel } from "../../drain/objects/podOwners";
import type { HostScope } from "../hostScope";
import type { MovingPod, SinglePod, SurgedPod } from "../../ports/rollouts";
import { unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import { awaitNonePending, retryUntilAccepted } from "../waits";
import { retryWithdrawals } from "./moveTraffic";
import { drainStep } from "./drainStep";
import { orBlocked, podsThere } from "./evictPods";
import { refuseLosses } from "./losses";
import { SigtermDelay } from "./sigtermDelay";
import { releaseHolds, revertRestart, SurgeFallback } from "./surgeFallback";
import { type DrainScope, terminationTimeout } from "./waitingPods";
import { workloadOf } from "../workloadRecord";
import { evictable } from "../../drain/evictablePods";

/** The journal note of the rollout restarts. Written before they are requested. */
export const SURGED_NOTE = "surged";
/** How long to wait for the batch's other hosts to be cordoned. One that is not by then was rolled back, or is done. */
const OTHERS_CORDONED = Duration.seconds(60);

/**
 * Moves the pods of single-replica Deployments with a rollout restart while the node is cordoned. The new pod is ready
 * elsewhere before the old one stops, which an eviction cannot achieve (kubernetes/kubernetes#48307, #66811). A rollout
 * that is already in progress finishes first, because it may move the pod. A pod that cannot move this way is left to
 * the drain.
 */
export const surge: Phase<HostScope> = {
    name: "surge",
    purpose: "pods",
    title: ({ host }) => `start replacements for the single-replica pods on ${host.name}`,
    shouldRun: ({ settings }) => settings.surge,

    run: drainStep(async (scope) => {
        const known = surgedBefore(scope);
        // A host removal keeps no journal, so only the Deployments show what a killed one has held.
        if (known.length === 0) await scope.ports.rollouts.release(scope.host.name).catch(unlessLockLost);
        const before = (await surgingPods(scope)).filter((pod) => !includes(known, pod));
        if (before.length === 0 && known.length === 0) return;
        await awaitOthersCordoned(scope);
        const fallback = new SurgeFallback(scope);
        const next = "check why the new pod does not start (`kubectl rollout status`), then run again";
        await orBlocked(scope, next, async () => {
            await awaitOtherRollouts(scope, fallback, before);
            for (const pod of await recordRestarts(scope, fallback.remaining(await surgingPods(scope))))
                await requestRestart(scope, fallback, pod);
            await releaseWhenReady(scope, fallback);
            await awaitReplaced(scope, fallback);
        });
        if (known.length > 0) await endPause(scope);
    }),

    /** Resumes kubelet, and cancels the restarts whose old pod still runs. */
    async undo(scope) {
        const pods = surgedBefore(scope);
        if (pods.length === 0) return;
        await endPause(scope);
        await Promise.all(pods.map((pod) => revertRestart(scope, pod)));
        await releaseHolds(scope);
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
    let singles: readonly SinglePod[] = [];
    const wait = { what: "an API server to list the Deployments", deadline: scope.settings.deadlines.drain };
    await retryUntilAccepted(scope, wait, async () => {
        singles = await scope.ports.rollouts.singles(movable, scope.settings);
    });
    return singles.filter(({ obstacle }) => obstacle === "");
}

function includes(pods: readonly Pick<MovingPod, "uid">[], { uid }: Pick<MovingPod, "uid">): boolean {
    return pods.some((pod) => pod.uid === uid);
}

function surgedBefore({ notes }: HostScope): readonly SurgedPod[] {
    return JSON.parse(notes.read(SURGED_NOTE) ?? "[]") as SurgedPod[];
}

/** Records restarts before they are requested. @returns the restarts, reusing those that an interrupted run recorded */
async function recordRestarts(scope: HostScope, pods: readonly SinglePod[]): Promise<readonly SurgedPod[]> {
    const known = surgedBefore(scope);
    const at = scope.ports.clock.now().toISOString();
    const added = pods
        .filter((pod) => !includes(known, pod))
        .map(({ namespace, name, uid, owner, node, restartedAt }) => ({
            namespace,
            name,
            uid,
            owner,
            node,
            at,
            restartedAt,
        }));
    if (added.length > 0) await scope.notes.write(SURGED_NOTE, JSON.stringify([...known, ...added]));
    return [...known, ...added].filter((pod) => includes(pods, pod));
}

async function requestRestart(scope: HostScope, fallback: SurgeFallback, pod: SurgedPod): Promise<void> {
    const wait = {
        what: `the rollout restart of ${ownerLabel(pod)} to be accepted`,
        deadline: scope.settings.deadlines.drain,
    };
    await retryUntilAccepted(scope, wait, async () => {
        const denial = await scope.ports.rollouts.restart(pod);
        if (denial !== undefined) await fallback.giveUp(pod, `was denied (${denial})`);
    });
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

/** Waits for the rollouts that this run has not started. They are not reverted if they time out. */
async function awaitOtherRollouts(scope: HostScope, fallback: SurgeFallback, all: readonly SinglePod[]): Promise<void> {
    const { rollouts } = scope.ports;
    const unfinished = new Map<SinglePod, string>();
    const timeout = await waitFor(scope, all, async () => {
        const abandoned = await rollouts.abandoned(all);
        for (const pod of all) {
            const [text] = includes(abandoned, pod) ? [] : await rollouts.unfinished([pod]);
            if (text === undefined) unfinished.delete(pod);
            else unfinished.set(pod, text);
        }
        return [...unfinished.values()];
    });
    if (timeout !== undefined)
        for (const [pod, text] of unfinished) await fallback.giveUp(pod, `did not finish (${text})`);
}

/** Lets each rollout delete its old pod once the new one is ready, while kubelet is paused for the SIGTERM delay. */
async function releaseWhenReady(scope: HostScope, fallback: SurgeFallback): Promise<void> {
    const { rollouts } = scope.ports;
    const delay = new SigtermDelay(scope);
    let held = surgedBefore(scope);
    while (held.length > 0) {
        let due: readonly SurgedPod[] = [];
        const timeout = await waitFor(scope, [], async () => {
            held = await fallback.check(held);
            const starting = await rollouts.starting(held);
            due = held.filter(({ uid }) => !starting.includes(uid));
            return due.length > 0 || held.length === 0
                ? []
                : [...(await rollouts.unfinished(held)), "no new pod is ready"];
        });
        if (timeout !== undefined) await fallback.afterTimeout(held, timeout);
        held = timeout === undefined ? held.filter((pod) => !due.includes(pod)) : [];
        const abandoned = async (): Promise<string[]> => {
            // The next wait reports a query that keeps failing.
            await fallback.check(due).catch(unlessLockLost);
            return due.filter((pod) => !includes(fallback.remaining(due), pod)).map(({ uid }) => uid);
        };
        const old = (await podsThere(scope)).filter((pod) => includes(due, pod));
        await refuseLosses(scope, old);
        const release = () => releaseHolds(scope, due);
        if (due.length > 0) await delay.duringRollouts(old, release, () => retryWithdrawals(scope), abandoned);
    }
    await releaseHolds(scope);
}

/** Waits until the rollouts are complete, and the old pods have left the host and their Services. */
async function awaitReplaced(scope: DrainScope, fallback: SurgeFallback): Promise<void> {
    const { host, ports } = scope;
    const all = surgedBefore(scope);
    const timeout = await waitFor(scope, all, async () => {
        const pods = await fallback.check(all);
        const unfinished = await ports.rollouts.unfinished(pods);
        if (unfinished.length > 0) return unfinished;
        const left = (await evictable(ports.reads, [host.name])).filter((pod) => includes(pods, pod));
        if (left.length === 0) return scope.waiting.unsettled(pods);
        return left.map(({ namespace, name, owner }) => `pod ${namespace}/${name} of ${owner} is still there`);
    });
    if (timeout !== undefined) await fallback.afterTimeout(all, timeout);
}

/** @param terminating the pods whose grace period extends the wait @returns the timeout, if there was one */
async function waitFor(
    scope: HostScope,
    terminating: readonly MovingPod[],
    missing: () => Promise<readonly string[]>,
): Promise<DeadlineError | undefined> {
    const pods = (await podsThere(scope)).filter((pod) => includes(terminating, pod));
    try {
        await awaitNonePending(scope, {
            what: `replacements for the single-replica pods on ${scope.host.name}`,
            deadline: terminationTimeout(scope, pods),
            // A rollout may stop the old pod as soon as the new one is ready.
            missing: () => retryWithdrawals(scope).then(missing),
        });
        return undefined;
    } catch (error) {
        if (error instanceof DeadlineError) return error;
        throw error;
    }
}
