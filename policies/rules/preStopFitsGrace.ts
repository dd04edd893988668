import { preStopDelay } from "../graph/preStopHook";
import { nameOf } from "../graph/resource";
import { type Value, at } from "../graph/value";
import { containerFields, containersOf, gracePeriod, isServiceKind, workloadOf } from "../graph/workloads";
import { violation } from "./finding";
import { type Change, resourceRule } from "./rule";

/** The time that the remediation leaves the application after its preStop hook: Kubernetes' default grace period. */
export const APP_SHUTDOWN_SECONDS = 30;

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
    consequence: { effect: "fails-requests", heading: "Is killed before it can finish its requests" },
    concerns: isServiceKind,
    reads: (resource) => [
        containerFields(resource, "lifecycle"),
        at(workloadOf(resource)?.podSpec, "terminationGracePeriodSeconds"),
    ],
    check: (resource, { marginSeconds }) => {
        const workload = workloadOf(resource);
        const grace = gracePeriod(workload?.podSpec);
        if (workload === undefined || grace === undefined) return [];
        return containersOf(workload.podSpec).flatMap((container) => {
            const waits = preStopDelay(container).seconds;
            if (waits === 0 || waits + marginSeconds <= grace) return [];
            const detail = `preStop waits ${waits} s, but ${nameOf(resource)} is killed after ${grace} s`;
            const needed = Math.ceil(waits) + Math.max(APP_SHUTDOWN_SECONDS, marginSeconds);
            const fix = `write terminationGracePeriodSeconds: ${needed} or a shorter preStop`;
            return violation(resource, detail, fix, { container });
        });
    },
    remedy: (properties) => {
        const podSpec = at(properties, "spec", "template", "spec");
        const [grace, waits] = [gracePeriod(podSpec), longestPreStop(podSpec)];
        if (grace === undefined || waits === 0 || grace > waits) return [];
        const path = ["spec", "template", "spec", "terminationGracePeriodSeconds"];
        return [{ path, value: waits + APP_SHUTDOWN_SECONDS }] satisfies Change[];
    },
});

function longestPreStop(podSpec: Value): number {
    return Math.ceil(Math.max(0, ...containersOf(podSpec).map((container) => preStopDelay(container).seconds)));
}
