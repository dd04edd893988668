import type { HealthCheck } from "../../model/clusterConfig";

/**
 * HAProxy's check intervals. After a failed check the next one follows sooner, so that a hung API server is out within
 * 3.5 s.
 */
export function checkTimes({ interval, fall, rise }: HealthCheck): string {
    return `inter ${interval} fastinter ${interval.times(0.1)} fall ${fall} rise ${rise}`;
}
