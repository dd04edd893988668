import { BlockedError } from "../../base/errors";
import { untilOrLast } from "../../base/until";
import type { HostScope } from "../hostScope";
import type { EvictionNote } from "./evictedPods";
import { awaitReplacements, type Choice, evictPods, podsThere } from "./evictPods";
import {
    CONVERGENCE,
    type Dependent,
    dependentsOf,
    type EntryPoint,
    isDeferred,
    namesOf,
    serviceAddresses,
    withdrawNow,
    withdrawOrDefer,
} from "../traffic/entryPoint";
import { ingressRotation } from "../traffic/withdrawIngress";
import type { DrainScope } from "./waitingPods";

// A node normally leaves its load balancers before the drain. If it has all the pods behind an address, that would cut
// off traffic, so the withdrawal is deferred until a pod has moved.

/**
 * The journal note with the traffic that did not move to other nodes in time. The next eviction phase does not wait for
 * it again.
 */
const STUCK_NOTE = "stuck-traffic";

function deferred(scope: HostScope): EntryPoint[] {
    return [serviceAddresses, ingressRotation].filter((entry) => isDeferred(scope, entry));
}

/**
 * Takes the node out of the load balancers and Service addresses for which that was deferred, and is now safe. Sends no
 * query if nothing was deferred.
 */
async function retryWithdrawals(scope: HostScope): Promise<void> {
    for (const entry of deferred(scope)) await withdrawOrDefer(scope, entry);
}

/**
 * If all pods behind an address are on this node, evicts one of them, and moves the traffic to its replacement. The
 * other pods serve meanwhile.
 * @param choose the pods that this phase may evict
 * @throws BlockedError if the traffic does not follow a replacement
 */
export async function moveTraffic(scope: DrainScope, note: EvictionNote, choose: Choice): Promise<void> {
    await retryWithdrawals(scope);
    if (deferred(scope).length === 0) return;
    const local = await podsThere(scope);
    const first = (await dependents(scope))
        .filter(({ pods }) => pods.every((uid) => local.some((pod) => pod.uid === uid)))
        .flatMap(({ pods }) => local.find((pod) => choose(pod) && pods.includes(pod.uid)) ?? []);
    await evictPods(scope, note, ({ uid }) => first.some((pod) => pod.uid === uid));
    await awaitReplacements(scope, first);
    await followTraffic(scope);
}

/** What still gets traffic only through this node. */
export async function dependents(scope: HostScope): Promise<Dependent[]> {
    return (await Promise.all(deferred(scope).map((each) => dependentsOf(scope, each)))).flat();
}

/**
 * Waits until the deferred addresses that have a ready pod on another node send it traffic, and withdraws this node.
 * @throws BlockedError if the traffic does not follow
 */
export async function followTraffic(scope: HostScope): Promise<void> {
    if (deferred(scope).length === 0) return;
    const local = await podsThere(scope);
    const isElsewhere = (uid: string): boolean => !local.some((pod) => pod.uid === uid);
    const givenUp = JSON.parse(scope.notes.read(STUCK_NOTE) ?? "[]") as string[];
    const stuck = await untilOrLast({
        deadline: CONVERGENCE,
        clock: scope.ports.clock,
        observe: async () => (await dependents(scope)).filter(({ pods }) => pods.some(isElsewhere)),
        satisfied: (found) => found.every(({ name }) => givenUp.includes(name)),
        describe: (found) => `no other node serves ${namesOf(found)} yet`,
        report: (line) => scope.progress.report(line),
    });
    // In a batch, the other pods may be on nodes that are being drained, too.
    if (stuck.length > 0 && scope.batch.length === 1 && scope.settings.policy !== "force")
        throw new BlockedError(
            `${scope.action.noun} of ${scope.host.name}`,
            [`${namesOf(stuck)} has a ready pod on another node, but only ${scope.host.name} receives its traffic`],
            "restrict its pods to nodes that its load balancer uses (`kubectl get pods -A -o wide`), then run again",
        );
    if (stuck.length > 0) await scope.notes.write(STUCK_NOTE, JSON.stringify(stuck.map(({ name }) => name)));
    await retryWithdrawals(scope);
}

/** At the end of a drain, makes the withdrawals that are still deferred. */
export async function finishWithdrawals(scope: HostScope): Promise<void> {
    for (const entry of deferred(scope)) {
        const dependents = await dependentsOf(scope, entry);
        if (dependents.length > 0)
            scope.progress.warn(`no other node can serve ${namesOf(dependents)} while ${scope.host.name} is down`);
        await withdrawNow(scope, entry);
    }
}
