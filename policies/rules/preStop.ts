import { hasPreStop, preStopDelay } from "../graph/preStopHook";
import { kindOf } from "../graph/resource";
import { usesRecreate } from "../graph/rollouts";
import { type Served, containersLacking, carriesTraffic, servedOf } from "../graph/traffic";
import { at, hasUnknown, items, text } from "../graph/value";
import { type Container, containersOf, gracePeriod, hasUnknownContainers, replacesPods } from "../graph/workloads";
import { UNKNOWN_VALUES, type Verdict, skipIf, violation } from "./finding";
import { APP_SHUTDOWN_SECONDS } from "./preStopFitsGrace";
import { stackRule } from "./rule";

/** Options with which a server keeps accepting requests after SIGTERM. CoreDNS has that in its default Corefile. */
const OWN_DELAY = /^--?[\w.-]*(?:shutdown-?delay|requestAcceptGraceTimeout|lame-?duck)[\w-]*(?:$|=(?!0[a-z]*$))/i;
const COREDNS = /(?:^|[/-])coredns[:@]/;

/**
 * TRAPS 32, 65. DaemonSet pods are skipped, because they are not evicted. A sidecar serves until the other containers
 * have stopped (KEP-753), so it needs no hook if one of them has one.
 */
export const preStop = stackRule({
    name: "pre-stop",
    wants:
        "Every container that a Service sends requests to has a preStop delay that is long enough for endpoints " +
        "and load balancers to remove it.",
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
    consequence: { effect: "fails-requests", heading: "Can fail requests when it is evicted" },
    concerns: carriesTraffic,
    check: (resources, { seconds }) => servedOf(resources).flatMap((workload) => verdictsOn(workload, seconds)),
});

function verdictsOn(workload: Served, seconds: number): readonly Verdict[] {
    const { resource, podSpec, most, unknown } = workload;
    if (!replacesPods(resource)) return [];
    const isStatefulSet = kindOf(resource) === "StatefulSet";
    const spec = at(resource.properties, "spec");
    // If the only pod always stops before its replacement starts, a delay has nowhere to send the requests.
    if (most === 1 && (isStatefulSet || usesRecreate(spec))) return [];
    // Clients of a StatefulSet's headless Service address its members by name.
    const inlets = workload.inlets.filter((each) => each.followsReadiness && !(each.isHeadless && isStatefulSet));
    const main = containersOf(podSpec).filter(({ isSidecar }) => !isSidecar);
    const orApplication = (test: (container: Container) => boolean) => (container: Container) =>
        test(container) || (container.isSidecar && main.some(test));
    const waits = orApplication((each) => preStopDelay(each).seconds >= seconds || delaysItself(each));
    const mayWait = orApplication((each) => waits(each) || !preStopDelay(each).isExact);
    const isOpen = hasUnknownContainers(podSpec);
    const [unsure] = containersLacking(inlets, waits);
    if (unsure === undefined) return skipIf(resource, (isOpen || !containersOf(podSpec).every(waits)) && unknown);
    const mayBeSingle = isStatefulSet ? most === undefined && !workload.scaler : hasUnknown(at(spec, "strategy"));
    if (isOpen || (mayBeSingle && (most ?? 1) === 1)) return skipIf(resource, UNKNOWN_VALUES);
    const lacking = containersLacking(inlets, mayWait);
    if (lacking.length === 0)
        return skipIf(resource, `the length of the preStop hook of container ${unsure.name} is unknown`);
    return lacking.map((container) => findingFor(workload, container, seconds));
}

function delaysItself({ value }: Container): boolean {
    const words = [...items(at(value, "command")), ...items(at(value, "args"))];
    return COREDNS.test(text(at(value, "image")) ?? "") || words.some((word) => OWN_DELAY.test(text(word) ?? ""));
}

function findingFor({ resource, podSpec }: Served, container: Container, seconds: number): Verdict {
    const waits = preStopDelay(container).seconds;
    const hook = `write lifecycle: { preStop: { sleep: { seconds: ${seconds} } } } or more`;
    const [detail, fix] = hasPreStop(container)
        ? [`preStop waits ${waits} s`, `write ${seconds} s or more`]
        : ["listens but has no preStop", hook];
    const grace = gracePeriod(podSpec) ?? Infinity;
    const longer = grace > seconds ? "" : `, and terminationGracePeriodSeconds: ${seconds + APP_SHUTDOWN_SECONDS}`;
    const isFragile = ({ value }: Container) => at(value, "livenessProbe", "failureThreshold") === 1;
    const blocker =
        resource.live?.pods.flatMap(({ pauseBlockers = [] }) => pauseBlockers)[0] ??
        (containersOf(podSpec).some(isFragile) ? "its pods" : undefined);
    const unhandled = `, and livenessProbe.failureThreshold: 1 in ${blocker} prevents the SIGTERM delay`;
    return violation(resource, detail + (blocker === undefined ? "" : unhandled), fix + longer, {
        container,
        handled: blocker === undefined ? "delays SIGTERM until the pod has left its Services" : undefined,
    });
}
