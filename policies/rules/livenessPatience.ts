import { isDeepStrictEqual } from "node:util";
import { type Value, at, count, hasUnknown, isAbsent } from "../graph/value";
import { containerFields, containersOf, isServiceKind, workloadOf } from "../graph/workloads";
import { violation } from "./finding";
import { resourceRule } from "./rule";

const HANDLERS = ["httpGet", "tcpSocket", "grpc", "exec"] as const;

/** Compares how long each probe takes to act. Only probes with the same check can fail for the same reason. */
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
    consequence: { effect: "risk", heading: "Restarts when it should only leave its Service" },
    concerns: isServiceKind,
    reads: (resource) => containerFields(resource, "livenessProbe", "readinessProbe"),
    check: (resource) =>
        containersOf(workloadOf(resource)?.podSpec).flatMap((container) => {
            const liveness = at(container.value, "livenessProbe");
            const readiness = at(container.value, "readinessProbe");
            if (isAbsent(liveness) || isAbsent(readiness) || !haveSameCheck(liveness, readiness)) return [];
            const [restarts, leaves] = [secondsToFail(liveness), secondsToFail(readiness)];
            if (restarts === undefined || leaves === undefined || restarts > leaves) return [];
            const detail =
                `livenessProbe restarts the container after ${restarts} s, and readinessProbe takes it out of ` +
                `service after ${leaves} s with the same check`;
            return violation(resource, detail, "increase failureThreshold or periodSeconds", { container });
        }),
});

function haveSameCheck(one: Value, other: Value): boolean {
    return HANDLERS.some((handler) => {
        const check = at(one, handler);
        return !isAbsent(check) && !hasUnknown(check) && isDeepStrictEqual(check, at(other, handler));
    });
}

/** Seconds of failures until a probe acts. Kubernetes defaults to 3 failures, 10 s apart. */
function secondsToFail(probe: Value): number | undefined {
    const failures = count(at(probe, "failureThreshold"), 3);
    const period = count(at(probe, "periodSeconds"), 10);
    return failures === undefined || period === undefined ? undefined : failures * period;
}
