import { Duration } from "../../../model/duration";
import type { EvictablePod } from "../../cluster/pods";
import type { HostScope } from "../hostScope";

/**
 * How long it may take until these pods have left their host, from the order on: their own grace, which is theirs to use
 * (kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle, termination of pods), and then the drain's time, as for
 * everything that gets no further. Policy `force` waits for that time alone.
 */
export function terminationTimeout({ settings }: HostScope, pods: readonly EvictablePod[]): Duration {
    if (settings.policy === "force") return settings.deadlines.drain;
    const longest = Math.max(0, ...pods.map(({ graceSeconds }) => graceSeconds));
    return settings.deadlines.drain.plus(Duration.seconds(longest));
}
