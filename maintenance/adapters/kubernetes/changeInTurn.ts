import { ApiError, CONFLICT } from "./apiCaller";

/** Kubelet and controllers write, too; a write that met another is done again on what is there now. */
const ATTEMPTS = 10;

/**
 * Reads an object and writes it, again and again while somebody else has written it in between.
 * @param change one attempt, with the object's `resourceVersion` in what it writes
 * @throws ApiError as the API has it, also for a conflict after the last attempt
 */
export async function changeInTurn(change: () => Promise<unknown>): Promise<void> {
    for (let attempt = 1; ; attempt++) {
        try {
            await change();
            return;
        } catch (error) {
            const met = error instanceof ApiError && error.code === CONFLICT;
            if (!met || attempt === ATTEMPTS) throw error;
        }
    }
}
