/**
 * Returns a pause on a discrete-event clock: time moves to the earliest end of a pause once every task is waiting. So concurrent
 * pauses overlap, and the duration of a run is what it would be in real time.
 */
export function eventPause(world: { now: number }): (milliseconds: number) => Promise<void> {
    const waiting = new Map<number, (() => void)[]>();
    const advance = (): void => {
        const end = Math.min(...waiting.keys());
        world.now = Math.max(world.now, end);
        for (const wake of waiting.get(end) ?? []) wake();
        waiting.delete(end);
        if (waiting.size > 0) setImmediate(advance);
    };
    return (milliseconds) =>
        new Promise((wake) => {
            if (waiting.size === 0) setImmediate(advance);
            const end = world.now + milliseconds;
            waiting.set(end, [...(waiting.get(end) ?? []), wake]);
        });
}
