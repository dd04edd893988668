import pLimit from "p-limit";
import { Duration } from "../../model/duration";

/** Runs work as soon as a slot is free, and returns its result. */
export type Limit = <T>(work: () => Promise<T>) => Promise<T>;

/**
 * Limits concurrent work on hosts, in the order of the calls. Work that lasts longer than `hold` continues but frees its slot, so that
 * unreachable hosts do not delay the others by their whole timeouts.
 */
export function staggered(slots: number, hold: Duration): Limit {
    const limit = pLimit(slots);
    return (work) =>
        new Promise((resolve, reject) => {
            const occupy = async (): Promise<void> => {
                let timer: NodeJS.Timeout | undefined;
                const held = new Promise((free) => (timer = setTimeout(free, hold.milliseconds)));
                try {
                    await Promise.race([work().then(resolve, reject), held]);
                } finally {
                    clearTimeout(timer);
                }
            };
            limit(occupy).catch(reject);
        });
}

/** For SSH handshakes: hundreds at once would spend their timeouts waiting for the CPU, the SSH agent or the bastion. */
export function handshakeLimit(): Limit {
    return staggered(32, Duration.seconds(1));
}
