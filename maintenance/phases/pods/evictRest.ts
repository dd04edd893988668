import type { EvictablePod, EvictedPod } from "../../cluster/pods";
import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { awaitNothingLeft } from "../awaitNothingLeft";
import { finishWithdrawals, moveTraffic } from "./moveTraffic";
import { drainStep } from "./drainStep";
import { evictedBefore } from "./evictedPods";
import { evictPods, orBlocked } from "./evictPods";
import { workloadOf } from "../workloadRecord";

/**
 * Evicts every pod that still stands, then waits until no endpoint names an evicted pod and their owners have their pods
 * again, apart from those that are bound to the node (TRAPS 32, 65).
 */
export const evictRest: Phase<HostScope> = {
    name: "evict-rest",
    purpose: "pods",
    title: ({ host }) => `evict the remaining pods from ${host.name}`,

    run: drainStep(async (scope) => {
        await moveTraffic(scope, async (pods) => {
            await evictPods(scope, "evicted-rest", ({ uid }) => pods.some((pod) => pod.uid === uid));
            await awaitReplacements(scope, pods);
        });
        // What policy `force` has given up once would keep it waiting a second time.
        const givenUp = new Set(evictedBefore(scope, "evicted-storage").map(({ uid }) => uid));
        const back = await evictPods(scope, "evicted-rest", ({ uid }) => !givenUp.has(uid));
        for (const pod of back) scope.progress.warn(stays(pod));
        await awaitReplacements(scope, evictedBefore(scope));
        await finishWithdrawals(scope);
    }),
};

async function awaitReplacements(scope: HostScope, pods: readonly EvictedPod[]): Promise<void> {
    const { host, ports, settings } = scope;
    const evicted = pods.map((pod) => {
        const { readyBefore, bound } = workloadOf(scope, pod);
        return { ...pod, readyBefore, waiting: bound.length };
    });
    if (evicted.length === 0) return;
    const next = "check why the replacements are not ready (`kubectl get pods -A -o wide`), and fix that first";
    await orBlocked(scope, next, () =>
        awaitNothingLeft(scope, {
            what: `the pods evicted from ${host.name} to be replaced`,
            deadline: settings.deadlines.drain,
            missing: () => ports.pods.unsettled(evicted),
        }),
    );
}

function stays({ namespace, name, node, owner, toleratesCordon }: EvictablePod): string {
    if (!toleratesCordon)
        return `pod ${namespace}/${name} is back on ${node}: ${owner} places it there, so it stays during the reboot`;
    return (
        `pod ${namespace}/${name} is back on ${node}: it tolerates the cordon, so it stays there during the ` +
        `reboot, like a DaemonSet pod; remove that toleration from ${owner} if it should move`
    );
}
