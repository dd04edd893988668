import type { Duration } from "../../model/duration";
import { awaitNothingLeft } from "./awaitNothingLeft";
import type { HostScope } from "./hostScope";

/**
 * Asks for a change until it is taken: API servers come and go during a run, and admission may be against it for a while.
 * @param what as the end of "timed out waiting for"
 * @param change idempotent
 * @throws DeadlineError with the last answer, LockLostError at once
 */
export function untilTaken(
    scope: HostScope,
    { what, deadline }: { readonly what: string; readonly deadline: Duration },
    change: () => Promise<void>,
): Promise<void> {
    return awaitNothingLeft(scope, { what, deadline, missing: () => change().then(() => []) });
}
