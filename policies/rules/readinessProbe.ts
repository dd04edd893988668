import { at, isAbsent } from "../graph/value";
import { containerName, isServiceKind, servingContainers, workloadOf } from "../graph/workloads";
import { resourceRule } from "./rule";

/** Background: traps 32 and 63 in docs/development/traps.md. */
export const readinessProbe = resourceRule({
    name: "readiness-probe",
    wants: "Every container with ports has a readiness probe.",
    why:
        "Without one, a pod receives requests as soon as it starts, and a drain continues before the replacement " +
        "pod can serve.",
    source: {
        title: "Kubernetes: readiness probes",
        url: "https://kubernetes.io/docs/concepts/workloads/pods/probes/",
    },
    advice: "Add a readinessProbe with a path that succeeds only while the container can serve requests.",
    level: "mandatory",
    severity: "high",
    settings: {},
    concerns: isServiceKind,
    check: (resource) => {
        const workload = workloadOf(resource);
        if (workload === undefined) return [];
        return servingContainers(workload.podSpec)
            .filter(({ value }) => isAbsent(at(value, "readinessProbe")))
            .map((container) => ({
                resource,
                message:
                    `${containerName(workload, container)}: listens but has no readinessProbe; add one that ` +
                    "checks whether the application can serve requests",
            }));
    },
});
