import type { Moment } from "./stallTracker";

/**
 * Calls back once this process has been awake for so long since `start`: what it could not read is not the other side's delay.
 * @param timeout milliseconds
 * @param expire told the milliseconds that have really passed
 * @returns a function that cancels it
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
