import { type Value, at, count, isAbsent, isSame } from "../graph/value";
import { containerName, containersOf, isServiceKind, workloadOf } from "../graph/workloads";
import { resourceRule } from "./rule";

const HANDLERS = ["httpGet", "tcpSocket", "grpc", "exec"] as const;

/** Compares the time until each probe acts; only probes with the same question can act for the same reason. */
export const livenessPatience = resourceRule({
    name: "liveness-patience",
    wants: "A liveness probe with the same check as the readiness probe takes longer to fail.",
    why:
        "A brief slowdown should only take a pod out of service. An equally fast liveness probe restarts all " +
        "replicas at that moment.",
    source: {
        title: "Kubernetes: configure probes",
        url: "https://kubernetes.io/docs/tasks/configure-pod-container/configure-liveness-readiness-startup-probes/",
    },
    advice: "Raise failureThreshold or periodSeconds of the liveness probe, use a simpler check, or remove the probe.",
    level: "advisory",
    severity: "medium",
    settings: {},
    concerns: isServiceKind,
    check: (resource) => {
        const workload = workloadOf(resource);
        if (workload === undefined) return [];
        return containersOf(workload.podSpec).flatMap((container) => {
            const liveness = at(container.value, "livenessProbe");
            const readiness = at(container.value, "readinessProbe");
            if (isAbsent(liveness) || isAbsent(readiness) || !asksTheSame(liveness, readiness)) return [];
            const [restarts, leaves] = [patience(liveness), patience(readiness)];
            if (restarts === undefined || leaves === undefined || restarts > leaves) return [];
            return [
                {
                    resource,
                    message:
                        `${containerName(workload, container)}: livenessProbe restarts the container after ` +
                        `${restarts} s, and readinessProbe takes it out of service after ${leaves} s with the ` +
                        "same check; increase failureThreshold or periodSeconds",
                },
            ];
        });
    },
});

function asksTheSame(one: Value, other: Value): boolean {
    return HANDLERS.some((handler) => !isAbsent(at(one, handler)) && isSame(at(one, handler), at(other, handler)));
}

/** Seconds of failing until something happens, with Kubernetes' own defaults of 3 failures, 10 s apart. */
function patience(probe: Value): number | undefined {
    const failures = count(at(probe, "failureThreshold"), 3);
    const period = count(at(probe, "periodSeconds"), 10);
    return failures === undefined || period === undefined ? undefined : failures * period;
}
