import type { Phase } from "../../base/phase";
import type { EvictablePod } from "../../ports/pods";
import { awaitNonePending, orBlocked } from "../waits";
import type { HostScope } from "../hostScope";
import { drainStep } from "./drainStep";
import { awaitReplacements, type Choice, evictPods } from "./evictPods";
import { evictedBefore, surgedBefore } from "./evictedPods";
import { finishWithdrawals, moveTraffic } from "./moveTraffic";

const hasStorage: Choice = ({ storage }) => storage;

/** Evicts pods that have volumes, or are marked to go first, while the node's other pods still run (TRAPS 37). */
export const evictStorage: Phase<HostScope> = {
    name: "evict-storage",
    purpose: "pods",
    title: ({ host }) => `evict pods with storage from ${host.name}`,
    run: drainStep(async (scope) => {
        await moveTraffic(scope, "evicted-storage", hasStorage);
        await evictPods(scope, "evicted-storage", hasStorage);
    }),
};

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
        await awaitReplacements(scope, [...surgedBefore(scope), ...evictedBefore(scope)]);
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

/**
 * Waits until no volume of an evicted pod is attached to the node, because a hanging mount can block its shutdown
 * (TRAPS 37, 45).
 */
export const volumesDetached: Phase<HostScope> = {
    name: "volumes-detached",
    purpose: "pods",
    title: ({ host }) => `wait for volumes to detach from ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.volumes,
    run: (scope) =>
        orBlocked(scope, "check `kubectl get volumeattachments` and the storage driver, then run again", () =>
            awaitNonePending(scope, {
                what: `volumes to be detached from ${scope.host.name}`,
                deadline: scope.settings.deadlines.volumes,
                missing: async () => {
                    const claims = [...surgedBefore(scope), ...evictedBefore(scope)].flatMap((pod) => pod.claims ?? []);
                    const attached = await scope.ports.nodes.volumesAttached(scope.host.name, claims);
                    return attached.map((volume) => `volume ${volume} is attached`);
                },
            }),
        ),
};
