import { Duration } from "../../../model/duration";
import type { EvictablePod } from "../../ports/pods";
import type { HostScope } from "../hostScope";

/**
 * How long these pods may take to leave their host after an eviction: their grace period
 * (kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle, termination of pods) plus the drain timeout. Policy
 * `force` waits only for the drain timeout.
 */
export function terminationTimeout({ settings }: HostScope, pods: readonly EvictablePod[]): Duration {
    if (settings.policy === "force") return settings.deadlines.drain;
    const longest = Math.max(0, ...pods.map(({ graceSeconds }) => graceSeconds));
    return settings.deadlines.drain.plus(Duration.seconds(longest));
}
