import type { EvictablePod, EvictedPod } from "../../ports/pods";
import type { HostScope } from "../hostScope";
import { BlockedError } from "../../base/errors";
import { DeadlineError } from "../../base/until";
import { awaitNonePending, orBlocked, retryUntilAccepted } from "../waits";
import { workloadOf } from "../workloadRecord";
import { evictedBefore, remember, type EvictionNote } from "./evictedPods";
import { evictOneAtATime } from "./evictOneAtATime";
import { refuseLosses } from "./losses";
import { type DrainScope, terminationTimeout } from "./waitingPods";
import { evictable } from "../../drain/evictablePods";

/** How often to check for pods that arrive on the host during the drain. */
const POLL_MILLISECONDS = 2000;

/** Selects the pods that a phase evicts. */
export type Choice = (pod: EvictablePod) => boolean;

/**
 * Evicts the chosen pods, one per owner at a time, and waits until they are gone. A blocked eviction is retried until
 * its timeout; policy `force` then deletes the pod. Pods that arrive meanwhile are evicted too, but with `force` they
 * stay after the timeout. Evicted pods are recorded in the journal note `note`.
 * @returns the pods that came back and stay, because the cordon does not keep them away
 * @throws BlockedError naming the pods and what blocks them (TRAPS 31)
 */
export async function evictPods(
    scope: DrainScope,
    note: EvictionNote,
    choose: Choice,
): Promise<readonly EvictablePod[]> {
    const { ports } = scope;
    let end: number | undefined;
    const previous: EvictablePod[] = [];
    for (;;) {
        const pods = (await podsThere(scope)).filter(choose);
        const back = pods.filter((pod) => isBack(scope, pod));
        const leaving = pods.filter((pod) => !back.includes(pod));
        if (leaving.length === 0) return back;
        if (end !== undefined) {
            if (ports.clock.monotonic() + POLL_MILLISECONDS > end) {
                giveUp(scope, leaving);
                return back;
            }
            await ports.clock.pause(POLL_MILLISECONDS);
        }
        await refuseLosses(scope, leaving);
        await remember(scope, note, leaving, previous);
        previous.push(...leaving);
        refuseHeld(scope, await evictOneAtATime(scope, leaving));
        // Start the overall timeout only now, because each pod has had its own until here.
        end ??= ports.clock.monotonic() + terminationTimeout(scope, leaving).milliseconds;
        await awaitGone(scope, leaving);
    }
}

/** The host's evictable pods. Retries until an API server responds. @throws DeadlineError if none does */
export function podsThere(scope: HostScope): Promise<readonly EvictablePod[]> {
    const { host, ports, settings } = scope;
    const wait = { what: `an API server to list the pods on ${host.name}`, deadline: settings.deadlines.drain };
    return retryUntilAccepted(scope, wait, () => evictable(ports.reads, [host.name]));
}

/**
 * Whether an evicted pod has come back for good. A pod that tolerates every taint returns to the cordoned node after
 * each eviction (cilium/cilium#28549, tigera/operator#2537), so it is treated like a DaemonSet pod. Any other pod may
 * have raced the cordon once; if it returns twice, its owner bypasses the scheduler.
 */
export function isBack(scope: HostScope, { namespace, owner, uid, toleratesCordon }: EvictablePod): boolean {
    if (owner === "") return false;
    // Runs without a baseline, that is, strict runs and host removals, accept only pods that tolerate the cordon.
    if (!toleratesCordon && scope.settings.baseline === undefined) return false;
    const evicted = evictedBefore(scope);
    const isSibling = (old: EvictedPod) =>
        old.namespace === namespace && old.owner === owner && (toleratesCordon || old.isReplacement === true);
    return evicted.some(isSibling) && !evicted.some((old) => old.uid === uid);
}

/** Reports the pods that stay. `awaitGone` has already reported evicted pods that do not terminate. */
function giveUp(scope: HostScope, pods: readonly EvictablePod[]): void {
    const { host, action, settings, progress } = scope;
    const known = new Set(evictedBefore(scope).map(({ uid }) => uid));
    const arrived = pods
        .filter(({ uid }) => !known.has(uid))
        .map(({ namespace, name }) => `pod ${namespace}/${name} arrived on ${host.name} after it was cordoned`);
    if (arrived.length === 0) return;
    if (settings.policy !== "force") {
        const next = "check what places it there (a nodeName in its template, `kubectl uncordon`), then run again";
        throw new BlockedError(`${action.noun} of ${host.name}`, arrived, next);
    }
    progress.warn(`continuing although ${arrived.join("; ")}`);
}

/** @throws BlockedError if an eviction was still blocked at its timeout */
export function refuseHeld(scope: HostScope, held: readonly string[]): void {
    if (held.length === 0) return;
    throw new BlockedError(
        `${scope.action.noun} of ${scope.host.name}`,
        held,
        "check the workload and its operator, and raise --drain-timeout if they need more time; a stateless " +
            "workload may need more replicas or a less strict PodDisruptionBudget; then run again",
    );
}

/** Waits until these evicted pods have terminated. @throws BlockedError */
export async function awaitGone(scope: HostScope, pods: readonly EvictablePod[]): Promise<void> {
    const { host, ports } = scope;
    const uids = new Set(pods.map(({ uid }) => uid));
    await orBlocked(scope, "check why they do not terminate (`kubectl describe pod`), then run again", () =>
        awaitNonePending(scope, {
            what: `the evicted pods to leave ${host.name}`,
            deadline: terminationTimeout(scope, pods),
            missing: async () => {
                const left = (await evictable(ports.reads, [host.name])).filter(({ uid }) => uids.has(uid));
                return left.map(({ namespace, name }) => `pod ${namespace}/${name} is terminating`);
            },
        }),
    );
}

/**
 * Waits until the owners of evicted pods have their pods again, apart from those that are bound to the node. The timeout
 * restarts while other hosts of the batch evict pods of these owners, which keeps them short.
 */
export async function awaitReplacements(scope: DrainScope, pods: readonly EvictedPod[]): Promise<void> {
    const { host, settings, owners, waiting } = scope;
    const evicted = pods.map((pod) => {
        const { readyBefore, bound } = workloadOf(scope, pod);
        return { ...pod, readyBefore, waiting: bound.length };
    });
    if (evicted.length === 0) return;
    const next = "check why the replacements are not ready (`kubectl get pods -A -o wide`), and fix that first";
    const evictions = (): number => evicted.reduce((sum, pod) => sum + owners.leftBefore(pod).size, 0);
    const wait = async (): Promise<void> => {
        const before = evictions();
        await awaitNonePending(scope, {
            what: `the pods evicted from ${host.name} to be replaced`,
            deadline: settings.deadlines.drain,
            missing: () => waiting.unsettled(evicted),
        }).catch((error: unknown) => {
            if (error instanceof DeadlineError && evictions() > before) return wait();
            throw error;
        });
    };
    await orBlocked(scope, next, wait);
}
