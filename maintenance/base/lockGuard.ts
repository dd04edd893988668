import { AsyncLocalStorage } from "node:async_hooks";

/** Verifies that this run still holds the cluster lock. @throws LockLostError if it does not */
type LockCheck = () => Promise<void>;

const currentCheck = new AsyncLocalStorage<LockCheck | undefined>();

/**
 * Runs a change so that the lock is verified before each command that it sends, through any port and however long the
 * change takes. The requests of the lock check itself are not guarded.
 */
export function withLockCheck<T>(checkLock: LockCheck, change: () => Promise<T>): Promise<T> {
    return currentCheck.run(() => currentCheck.run(undefined, checkLock), change);
}

/**
 * Verifies the cluster lock. Adapters call this right before each command to a host or an API server. It does nothing
 * outside {@link withLockCheck}.
 * @throws LockLostError if the command must not be sent
 */
export async function verifyLock(): Promise<void> {
    await currentCheck.getStore()?.();
}
