import { ApiError, CONFLICT } from "../../../ports/apiErrors";

/** kubelet and controllers write the same objects, so conflicts are normal. */
const ATTEMPTS = 10;

/**
 * Retries a read-modify-write on 409 Conflict, like client-go's `RetryOnConflict`.
 * @param change one attempt, which must send the `resourceVersion` that it has read
 * @throws ApiError, also for a conflict in the last attempt
 */
export async function retryOnConflict(change: () => Promise<unknown>): Promise<void> {
    for (let attempt = 1; ; attempt++) {
        try {
            await change();
            return;
        } catch (error) {
            const isConflict = error instanceof ApiError && error.code === CONFLICT;
            if (!isConflict || attempt === ATTEMPTS) throw error;
        }
    }
}
