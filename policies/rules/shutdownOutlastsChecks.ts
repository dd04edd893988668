import { Duration } from "../../model/duration";
import { sendsText, hostTexts, sentValues } from "../graph/commands";
import { shutdownDelay } from "../graph/controlPlane";
import { type HaproxyBackend, apiBackends, detectionTime } from "../graph/haproxy";
import { finding } from "./finding";
import { stackRule } from "./rule";

/** Compares the API servers' shutdown delay with the detection time of the slowest load balancer (TRAPS 18). */
export const shutdownOutlastsChecks = stackRule({
    name: "shutdown-outlasts-checks",
    wants: "A terminating API server keeps serving until the load balancers have detected its shutdown.",
    why: "Otherwise a load balancer still sends connections to an API server that no longer accepts them.",
    source: {
        title: "kube-apiserver: --shutdown-delay-duration",
        url: "https://kubernetes.io/docs/reference/command-line-tools-reference/kube-apiserver/",
    },
    advice: "Raise --shutdown-delay-duration above fall x (inter + timeout check), or make the checks faster.",
    level: "mandatory",
    severity: "high",
    settings: { marginSeconds: { default: 0, minimum: 0, means: "minimum margin in seconds" } },
    concerns: sendsText,
    reads: sentValues,
    check: (resources, { marginSeconds }) => {
        const slowest = slowestOf(apiBackends(resources));
        if (slowest === undefined) return [];
        const needed = slowest.noticed.plus(Duration.seconds(marginSeconds));
        return resources.flatMap((resource) => {
            const delays = hostTexts(resource)
                .map(shutdownDelay)
                .filter((delay) => delay !== undefined);
            const short = delays.find((delay) => !delay.isLongerThan(needed));
            if (short === undefined) return [];
            const message =
                `shutdown-delay-duration is ${short}; HAProxy backend ${slowest.backend.name} needs ` +
                `${slowest.noticed} to detect the shutdown (fall x (inter + timeout check)). Write more than ${needed}`;
            return finding(resource, message);
        });
    },
});

function slowestOf(backends: readonly HaproxyBackend[]) {
    const timed = backends.flatMap((backend) => {
        const noticed = detectionTime(backend);
        return noticed === undefined ? [] : [{ backend, noticed }];
    });
    return timed.toSorted((one, other) => other.noticed.milliseconds - one.noticed.milliseconds)[0];
}
