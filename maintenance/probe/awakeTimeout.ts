import type { Moment } from "./stallTracker";

/**
 * A timeout that does not count time in which this process was stalled, since that delay is not the server's.
 * @param timeout milliseconds after `start`
 * @param expire called with the real elapsed milliseconds
 * @returns a function that cancels the timeout
 */
export function awakeTimeout(
    start: Moment,
    timeout: number,
    moment: () => Moment,
    expire: (elapsed: number) => void,
): () => void {
    const check = (): void => {
        const { at, awake } = moment();
        const left = timeout - (awake - start.awake);
        if (left > 0) timer = setTimeout(check, left);
        else expire(Math.round(at - start.at));
    };
    let timer = setTimeout(check, timeout);
    return () => clearTimeout(timer);
}
