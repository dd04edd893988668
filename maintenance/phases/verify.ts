import { Duration } from "../../model/duration";
import type { Failures } from "../base/phase";
import { DeadlineError } from "../base/until";
import type { CheckResult } from "../ports/hosts";
import { awaitNonePending, summary } from "./waits";
import type { HostScope } from "./hostScope";

// Waits for the verifications after a host's change. A failure that already existed before the run is only a warning.

/** The journal note, for `quorate undrain`, with the verifications that already failed before the drain. */
export const FAILED_BEFORE_NOTE = "failed-before";

/** The journal note with the keys of the failures at which a verification has timed out. */
export const TIMED_OUT_NOTE = "timed-out";

/** How long a verification still waits for what failed before the run, because the change may have fixed it. */
const RECOVERY_WAIT = Duration.seconds(20);

/** The keys of the host's verifications that failed before the run. */
export function failedBefore({ host, notes, settings }: HostScope): readonly string[] {
    return [...(settings.failedBefore?.[host.name] ?? []), ...notedKeys(notes.read(FAILED_BEFORE_NOTE))];
}

/** The keys of failures that a journal note has. */
export function notedKeys(note: string | undefined): string[] {
    return JSON.parse(note ?? "[]") as string[];
}

/** Whether any of these failures is not known from before the run. */
export function hasNewFailure(scope: HostScope, failures: Failures): boolean {
    const known = failedBefore(scope);
    return Object.keys(failures).some((key) => !known.includes(key));
}

/** Failures whose descriptions never vary. */
export function failuresOf(descriptions: readonly string[]): Failures {
    return Object.fromEntries(descriptions.map((text) => [text, text]));
}

/**
 * Waits until nothing fails that worked before the run, and warns about the rest. An attempt that throws is repeated.
 * @param what completes "timed out waiting for"
 * @throws DeadlineError with the last failures, LockLostError
 */
export async function verify(scope: HostScope, what: string, failures: () => Promise<Failures>): Promise<void> {
    const { ports, progress, settings, notes } = scope;
    const { ready: deadline } = settings.deadlines;
    const recoveredBy = ports.clock.monotonic() + Math.min(RECOVERY_WAIT.milliseconds, deadline.milliseconds / 2);
    let last: Failures = {};
    const missing = async (): Promise<string[]> => {
        last = await failures();
        return hasNewFailure(scope, last) || ports.clock.monotonic() < recoveredBy ? Object.values(last) : [];
    };
    try {
        await awaitNonePending(scope, { what, deadline, missing });
    } catch (error) {
        const keys = new Set([...notedKeys(notes.read(TIMED_OUT_NOTE)), ...Object.keys(last)]);
        if (error instanceof DeadlineError) await notes.write(TIMED_OUT_NOTE, JSON.stringify([...keys]));
        throw error;
    }
    const known = Object.values(last);
    if (known.length > 0) progress.warn(`continuing, because this also failed before the run: ${summary(known)}`);
}

/** One attempt of a connectivity check. @param name distinguishes its keys from those of other checks */
export async function checkFailures(name: string, check: () => Promise<CheckResult>): Promise<Failures> {
    const { passed, seen, failures = { "": seen } } = await check();
    const keyed = Object.entries(failures).map(([key, text]) => [`${name} ${key}`.trim(), text] as const);
    return passed ? {} : Object.fromEntries(keyed);
}

/** Waits until a connectivity check passes, and warns if it is inconclusive. @throws DeadlineError */
export async function awaitCheck(
    scope: HostScope,
    name: string,
    what: string,
    check: () => Promise<CheckResult>,
): Promise<void> {
    const whyInconclusive = await awaitVerification(scope, name, what, check);
    if (whyInconclusive !== undefined)
        scope.progress.warn(`the check for ${what} passed, but is inconclusive: ${whyInconclusive}`);
}

/** Waits until a connectivity check passes. @returns why it is inconclusive, if it is @throws DeadlineError */
export async function awaitVerification(
    scope: HostScope,
    name: string,
    what: string,
    check: () => Promise<CheckResult>,
): Promise<string | undefined> {
    let last: CheckResult | undefined;
    await verify(scope, what, () => checkFailures(name, async () => (last = await check())));
    return last?.passed ? last.whyInconclusive : undefined;
}
