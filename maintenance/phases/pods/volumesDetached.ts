import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { awaitNonePending } from "../awaitNonePending";
import { evictedBefore } from "./evictedPods";
import { orBlocked } from "./evictPods";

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
                    const claims = evictedBefore(scope).flatMap((pod) => pod.claims ?? []);
                    const attached = await scope.ports.nodes.volumesAttached(scope.host.name, claims);
                    return attached.map((volume) => `volume ${volume} is attached`);
                },
            }),
        ),
};
