import { type Inlet, type Served, containersLacking, carriesTraffic, servedOf } from "../graph/traffic";
import { UNKNOWN, type Value, at, isAbsent } from "../graph/value";
import { type Container, containersOf, hasUnknownContainers, replacesPods, workloadOf } from "../graph/workloads";
import { UNKNOWN_VALUES, type Verdict, skipIf, violation } from "./finding";
import { stackRule } from "./rule";

const FIX = "add a readinessProbe";

/** Background: traps 32 and 63 in docs/development/traps.md. */
export const readinessProbe = stackRule({
    name: "readiness-probe",
    wants: "Every container that a Service sends requests to has a readiness or startup probe.",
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
    consequence: { effect: "fails-requests", heading: "No readiness probe, so new pods get requests too early" },
    concerns: carriesTraffic,
    check: (resources) => [
        ...servedOf(resources).flatMap(verdictsOn),
        ...resources
            .filter((resource) => resource.live && isAbsent(workloadOf(resource)?.podSpec))
            .flatMap((resource) =>
                (resource.live?.pods ?? []).flatMap((pod) =>
                    (pod.serves ? pod.unprobed : []).map((name) =>
                        violation(resource, `container ${name}`, FIX, { pods: [pod] }),
                    ),
                ),
            ),
    ],
});

/** The containers that get requests and have no readiness probe. */
export function unprobedContainers(inlets: readonly Inlet[]): readonly Container[] {
    return containersLacking(
        inlets.filter(({ followsReadiness }) => followsReadiness),
        hasProbe,
    );
}

/** A container is not ready before its startup probe has succeeded, either. */
function probeOf({ value }: Container): Value {
    return at(value, "readinessProbe") ?? at(value, "startupProbe");
}

function hasProbe(container: Container): boolean {
    return !isAbsent(probeOf(container));
}

function verdictsOn(workload: Served): readonly Verdict[] {
    const { resource, podSpec, inlets, unknown } = workload;
    const containers = containersOf(podSpec);
    const mayLack = hasUnknownContainers(podSpec) || !containers.every(hasProbe);
    const isOpen = inlets.length > 0 && containers.some((container) => probeOf(container) === UNKNOWN);
    // A drain does not replace the pods of a DaemonSet.
    const consequence = replacesPods(resource)
        ? undefined
        : ({ effect: "risk", heading: "No readiness probe, so it gets requests too early after a reboot" } as const);
    return [
        ...unprobedContainers(inlets).map((container) =>
            violation(resource, "listens but has no readinessProbe", FIX, { container, consequence }),
        ),
        ...skipIf(resource, isOpen ? UNKNOWN_VALUES : mayLack && unknown),
    ];
}
