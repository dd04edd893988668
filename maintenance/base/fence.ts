import { AsyncLocalStorage } from "node:async_hooks";

/** Asks whether the lock is ours. @throws LockLostError when it is not */
type Look = () => Promise<void>;

const looks = new AsyncLocalStorage<Look | undefined>();

/**
 * Carries out a change with a look before each command that it sends, in whatever port that is and however long the change
 * takes. What a look itself sends needs none.
 */
export function fenced<T>(look: Look, change: () => Promise<T>): Promise<T> {
    return looks.run(() => looks.run(undefined, look), change);
}

/**
 * Called by whatever sends commands to hosts or API servers, right before each of them. Outside of a fenced change nothing is
 * asked.
 * @throws LockLostError when nothing more may be sent
 */
export async function lookFirst(): Promise<void> {
    await looks.getStore()?.();
}
