import type { Duration } from "../../model/duration";
import { awaitNonePending } from "./awaitNonePending";
import type { HostScope } from "./hostScope";

/**
 * Retries a change until the API accepts it. API servers restart during a run, and admission may reject it for a while.
 * @param what completes the message "timed out waiting for ..."
 * @param change must be idempotent
 * @throws DeadlineError with the last error
 * @throws LockLostError immediately
 */
export function retryUntilAccepted(
    scope: HostScope,
    { what, deadline }: { readonly what: string; readonly deadline: Duration },
    change: () => Promise<void>,
): Promise<void> {
    return awaitNonePending(scope, { what, deadline, missing: () => change().then(() => []) });
}
