import { Duration } from "../../../model/duration";
import type { Clock } from "../../base/clock";

/** The share of `--deadline` by which each part of a shutdown has to be over. */
const SHARES = {
    plan: 0.15,
    snapshot: 0.25,
    first: 0.35,
    primaries: 0.55,
    replicas: 0.6,
    volumes: 0.63,
    storage: 0.66,
    api: 0.7,
    workers: 0.85,
    servers: 1,
} as const;

/** A part of a shutdown. */
export type Part = keyof typeof SHARES;

const POLL_MILLISECONDS = 250;

/** Divides the time that a UPS has left among the parts of a shutdown. */
export class TimeLimit {
    /** @param start when the command has started, by the monotonic clock */
    constructor(
        private readonly clock: Clock,
        readonly total: Duration | undefined,
        private readonly start: number,
    ) {}

    /** The timeout of a wait in this part: the usual one, or what is left if that is less. */
    cap(part: Part, usual: Duration): Duration {
        return Duration.milliseconds(Math.max(0, Math.min(usual.milliseconds, Math.floor(this.left(part)))));
    }

    /** Runs the work while this part has time left, and then abandons it. @throws Error if it has run out */
    async within<T>(part: Part, work: () => Promise<T>): Promise<T> {
        if (this.total === undefined) return work();
        let running: Promise<{ readonly value: T }> | undefined;
        while (this.left(part) > 0) {
            running ??= work().then((value) => ({ value }));
            const finished = await Promise.race([running, this.clock.pause(POLL_MILLISECONDS)]);
            if (finished) return finished.value;
        }
        throw new Error("--deadline leaves no more time for it");
    }

    private left(part: Part): number {
        return this.start + (this.total?.milliseconds ?? Infinity) * SHARES[part] - this.clock.monotonic();
    }
}
