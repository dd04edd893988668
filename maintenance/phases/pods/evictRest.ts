import type { EvictablePod } from "../../ports/pods";
import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { finishWithdrawals, moveTraffic } from "./moveTraffic";
import { drainStep } from "./drainStep";
import { evictedBefore } from "./evictedPods";
import { awaitReplacements, evictPods } from "./evictPods";

/**
 * Evicts all remaining pods. Then waits until no endpoint refers to an evicted pod, and their owners have all replicas
 * again, except those that are bound to the node (TRAPS 32, 65).
 */
export const evictRest: Phase<HostScope> = {
    name: "evict-rest",
    purpose: "pods",
    title: ({ host }) => `evict the remaining pods from ${host.name}`,

    run: drainStep(async (scope) => {
        await moveTraffic(scope, "evicted-rest", () => true);
        // Do not wait again for pods that policy `force` has already given up on.
        const givenUp = new Set(evictedBefore(scope, "evicted-storage").map(({ uid }) => uid));
        const back = await evictPods(scope, "evicted-rest", ({ uid }) => !givenUp.has(uid));
        for (const pod of back) scope.progress.warn(stays(pod));
        await awaitReplacements(scope, evictedBefore(scope));
        await finishWithdrawals(scope);
    }),
};

function stays({ namespace, name, node, owner, toleratesCordon }: EvictablePod): string {
    if (!toleratesCordon)
        return `pod ${namespace}/${name} is back on ${node}: ${owner} places it there, so it stays during the reboot`;
    return (
        `pod ${namespace}/${name} is back on ${node}: it tolerates the cordon, so it stays there during the ` +
        `reboot, like a DaemonSet pod; remove that toleration from ${owner} if it should move`
    );
}
