import type { HealthCheck } from "./clusterFields";
import type { Duration } from "./duration";

/**
 * The longest time until a load balancer takes a failed server out of rotation. Each failing check may start a whole
 * interval later, and may last until its timeout.
 */
export function noticesWithin({
    interval,
    timeout,
    fall,
}: Pick<HealthCheck, "interval" | "timeout" | "fall">): Duration {
    return interval.plus(timeout).times(fall);
}
