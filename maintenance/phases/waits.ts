import { Duration } from "../../model/duration";
import { errorLine, LockLostError } from "../base/errors";
import { until } from "../base/until";
import type { HostScope } from "./hostScope";

/** Short, because every second of waiting prolongs the host's downtime. A poll usually costs one or two requests. */
const INTERVAL = Duration.milliseconds(500);

interface Wait {
    /** Completes the message "timed out waiting for ...". */
    readonly what: string;
    readonly deadline: Duration;
    /** The pause between two polls. Set a longer one for an expensive poll. */
    readonly interval?: Duration;
    /**
     * Describes what is still missing. An error counts as one missing item, because servers restart during a reboot.
     */
    missing(): Promise<readonly string[]>;
}

/**
 * Polls until nothing is missing.
 * @throws DeadlineError with what is still missing
 * @throws LockLostError immediately
 */
export async function awaitNonePending({ ports, progress }: HostScope, wait: Wait): Promise<void> {
    await until({
        what: wait.what,
        deadline: wait.deadline,
        interval: wait.interval ?? INTERVAL,
        clock: ports.clock,
        observe: () =>
            wait.missing().catch((error: unknown) => {
                if (error instanceof LockLostError) throw error;
                return [errorLine(error)];
            }),
        satisfied: (missing) => missing.length === 0,
        describe: (missing) => summary(missing),
        report: (line) => progress.report(line),
    });
}

const SHOWN = 5;

/** The first few items, as one line. */
export function summary(missing: readonly string[]): string {
    const rest = missing.length - SHOWN;
    return missing.slice(0, SHOWN).join("; ") + (rest > 0 ? `; and ${rest} more` : "");
}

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
