import { seeded } from "./seeded";

/** When the requests of one target are to be sent. */
export interface Schedule {
    readonly seed: number;
    /** The target's name, so that each target gets different jitter. */
    readonly stream: string;
    /** Average requests per second. */
    readonly rate: number;
}

/**
 * The largest shift of a request in either direction, as a share of the interval. A fixed rhythm can lock onto one
 * backend of a round-robin load balancer, and see all of its failures or none.
 */
export const JITTER = 0.4;

/**
 * Milliseconds from the start to the request with this index, counted from 0. Each request stays within its own
 * interval, so order and rate are exact however long the run is.
 */
export function plannedAt({ seed, stream, rate }: Schedule, index: number): number {
    const interval = 1000 / rate;
    return (index + 0.5 + JITTER * (2 * seeded(seed, stream, index) - 1)) * interval;
}
