import { Duration } from "../../model/duration";
import { BlockedError, RefusedError, unlessLockLost } from "../base/errors";
import { DeadlineError, until } from "../base/until";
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
        observe: () => wait.missing().catch((error: unknown) => [unlessLockLost(error)]),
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
 * Retries a request until the API accepts it, and returns its result. API servers restart during a run, and admission
 * may reject it for a while.
 * @param what completes the message "timed out waiting for ..."
 * @param request must be idempotent
 * @throws DeadlineError with the last error
 * @throws LockLostError immediately
 */
export async function retryUntilAccepted<T>(
    scope: HostScope,
    { what, deadline }: Pick<Wait, "what" | "deadline">,
    request: () => Promise<T>,
): Promise<T> {
    let result: T | undefined;
    const missing = async (): Promise<string[]> => {
        result = await request();
        return [];
    };
    await awaitNonePending(scope, { what, deadline, missing });
    return result as T;
}

/** An error handler for a wait. It handles the timeout, and passes any other error on. */
export function ifTimedOut<T>(handle: (timeout: DeadlineError) => T): (error: unknown) => T {
    return (error) => {
        if (!(error instanceof DeadlineError)) throw error;
        return handle(error);
    };
}

/**
 * Runs a wait whose timeout rolls the host back, because that may help the pods. Policy `force` continues instead.
 * @param next advice for the operator
 */
export function orBlocked(scope: HostScope, next: string, wait: () => Promise<void>): Promise<void> {
    const warn = ifTimedOut(({ message }) => scope.progress.warn(message));
    return wait().catch(scope.settings.policy === "force" ? warn : refuseAtTimeout(scope, next, BlockedError));
}

/** An error handler that turns a wait's timeout into a refusal of the host. @param next advice for the operator */
export function refuseAtTimeout({ action, host }: HostScope, next: string, Refusal = RefusedError) {
    return ifTimedOut(({ message }): never => {
        throw new Refusal(`${action.noun} of ${host.name}`, [message], next);
    });
}
