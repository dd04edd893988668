import { at, isAbsent } from "../graph/value";
import {
    type Container,
    containerName,
    containersOf,
    hasUnknownContainers,
    isReplicated,
    preStopSeconds,
    servingContainers,
    workloadOf,
} from "../graph/workloads";
import { resourceRule } from "./rule";

/**
 * TRAPS 32, 65. DaemonSet pods are skipped, because they are not evicted. A sidecar serves until the other containers
 * have stopped (KEP-753), so it needs no hook if one of them has one.
 */
export const preStop = resourceRule({
    name: "pre-stop",
    wants:
        "Every container with ports has a preStop delay that is long enough for endpoints and load balancers to " +
        "remove it.",
    why:
        "kube-proxy and the ingress controller learn that an endpoint is terminating only after the pod is " +
        "signalled to stop, so requests fail for several seconds.",
    source: {
        title: "KEP-3960: sleep action for preStop",
        url: "https://github.com/kubernetes/enhancements/tree/master/keps/sig-node/3960-pod-lifecycle-sleep-action",
    },
    advice: "Add lifecycle.preStop.sleep.seconds to the container.",
    level: "mandatory",
    severity: "high",
    settings: { seconds: { default: 5, minimum: 1, means: "minimum delay in seconds" } },
    concerns: isReplicated,
    check: (resource, { seconds }) => {
        const workload = workloadOf(resource);
        if (workload === undefined) return [];
        const applicationWaits =
            hasUnknownContainers(workload.podSpec) ||
            containersOf(workload.podSpec).some(
                (container) =>
                    !container.isSidecar && hasPreStop(container) && (preStopSeconds(container) ?? seconds) >= seconds,
            );
        return servingContainers(workload.podSpec).flatMap((container) => {
            const name = containerName(workload, container);
            if (container.isSidecar && applicationWaits) return [];
            if (!hasPreStop(container)) {
                return [
                    {
                        resource,
                        message: `${name}: listens but has no preStop; write lifecycle: { preStop: { sleep: { seconds: ${seconds} } } } or more`,
                    },
                ];
            }
            const waits = preStopSeconds(container);
            if (waits === undefined || waits >= seconds) return [];
            return [{ resource, message: `${name}: preStop waits ${waits} s; write ${seconds} s or more` }];
        });
    },
});

function hasPreStop({ value }: Container): boolean {
    return !isAbsent(at(value, "lifecycle", "preStop"));
}
