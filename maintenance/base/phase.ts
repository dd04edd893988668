import type { Duration } from "../../model/duration";
import { InterruptedError } from "./interruptedError";
import { RefusedError } from "./refusedError";
import type { StopRequest } from "./stopRequest";

/**
 * What a phase is for; those of one purpose have one colour on the page. `check` looks before anything is changed, `proof` looks
 * whether the change has worked.
 */
export const PURPOSES = ["check", "traffic", "pods", "control-plane", "change", "proof"] as const;
export type Purpose = (typeof PURPOSES)[number];

/** One step of an action. Phases are data: listed, printed and tested in the order in which they run. */
export interface Phase<Scope> {
    /** Short and stable, for example `drain`. */
    readonly name: string;
    readonly purpose: Purpose;
    /** What it does to whom, in words for the person who watches. */
    title(scope: Scope): string;
    /** Left out: always. */
    shouldRun?(scope: Scope): boolean;
    /** How long it waits at most, for the person who watches; the phase itself keeps to it. */
    deadline?(scope: Scope): Duration;
    /** Idempotent: running it again after an interruption finishes what is left. */
    run(scope: Scope): Promise<void>;
    /** From this phase on there is only the way to the end: who asks to stop later gets a finished action. */
    readonly isFinal?: true;
    /**
     * Of a change past which there is no return: whether it may still have to be made. Asked when another driver has ended right
     * before or in the middle of it.
     */
    pending?(scope: Scope): Promise<boolean>;
    /** Puts back what `run` has changed, as it was found, when a later phase refuses to go on. */
    undo?(scope: Scope): Promise<void>;
}

/**
 * Runs phases in order and reports each title before its phase; the first failure ends the action. A refusal, or a stop that
 * is asked for before the first final phase, undoes what ran, last phase first; any other failure leaves things for the next
 * run to finish.
 * @throws InterruptedError when it was stopped
 */
export async function runPhases<Scope>(
    phases: readonly Phase<Scope>[],
    scope: Scope,
    report: (line: string) => void,
    stop?: StopRequest,
): Promise<void> {
    const done: Phase<Scope>[] = [];
    let isReturnPossible = true;
    for (const phase of phases) {
        if (phase.shouldRun && !phase.shouldRun(scope)) continue;
        try {
            if (isReturnPossible) stop?.check();
            if (phase.isFinal) isReturnPossible = false;
            report(phase.title(scope));
            await phase.run(scope);
        } catch (error) {
            if (error instanceof RefusedError || error instanceof InterruptedError) await undo(done, scope);
            throw error;
        }
        done.push(phase);
    }
}

async function undo<Scope>(done: readonly Phase<Scope>[], scope: Scope): Promise<void> {
    for (const phase of [...done].reverse()) await phase.undo?.(scope);
}
