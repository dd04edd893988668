import { nameOf } from "../graph/resource";
import { type Value, at } from "../graph/value";
import {
    containerName,
    containersOf,
    gracePeriod,
    isServiceKind,
    preStopSeconds,
    workloadOf,
} from "../graph/workloads";
import { type Change, resourceRule } from "./rule";

/** The time that the remediation leaves the application after its preStop hook: Kubernetes' default grace period. */
const APP_SHUTDOWN_SECONDS = 30;

/** The remediation is safe: it only gives pods more time (TRAPS 32). */
export const preStopFitsGrace = resourceRule({
    name: "pre-stop-fits-grace",
    wants: "A pod's termination grace period is longer than its preStop hook.",
    why:
        "The grace period includes preStop. A container that is still running when it expires is killed, with " +
        "its requests in flight.",
    source: {
        title: "Kubernetes: pod termination",
        url: "https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#pod-termination",
    },
    advice:
        "Raise terminationGracePeriodSeconds above preStop and the application's own shutdown time; or set the " +
        "rule to remediate.",
    level: "mandatory",
    severity: "high",
    settings: {
        marginSeconds: { default: 1, minimum: 1, means: "seconds reserved for the application's own shutdown" },
    },
    concerns: isServiceKind,
    check: (resource, { marginSeconds }) => {
        const workload = workloadOf(resource);
        const grace = gracePeriod(workload?.podSpec);
        if (workload === undefined || grace === undefined) return [];
        return containersOf(workload.podSpec).flatMap((container) => {
            const waits = preStopSeconds(container);
            if (waits === undefined || waits + marginSeconds <= grace) return [];
            return [
                {
                    resource,
                    message: `${containerName(workload, container)}: preStop waits ${waits} s, but ${nameOf(resource)} is killed after ${grace} s; write terminationGracePeriodSeconds: ${waits + APP_SHUTDOWN_SECONDS} or a shorter preStop`,
                },
            ];
        });
    },
    remedy: (properties) => {
        const podSpec = at(properties, "spec", "template", "spec");
        const [grace, waits] = [gracePeriod(podSpec), longestPreStop(podSpec)];
        if (grace === undefined || waits === undefined || grace > waits) return [];
        const path = ["spec", "template", "spec", "terminationGracePeriodSeconds"];
        return [{ path, value: waits + APP_SHUTDOWN_SECONDS }] satisfies Change[];
    },
});

function longestPreStop(podSpec: Value): number | undefined {
    const known = containersOf(podSpec)
        .map(preStopSeconds)
        .filter((seconds) => seconds !== undefined);
    return known.length === 0 ? undefined : Math.ceil(Math.max(...known));
}
