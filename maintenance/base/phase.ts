import { Duration } from "../../model/duration";

/**
 * What a phase is for; those of one purpose have one colour on the page. `check` looks before anything is changed, `proof` looks
 * whether the change has worked.
 */
export const PURPOSES = ["check", "traffic", "pods", "control-plane", "change", "fault", "proof"] as const;
export type Purpose = (typeof PURPOSES)[number];

/** The parts of a verification that fail. Each key stays the same while its cause does, and the value describes the failure. */
export type Failures = Readonly<Record<string, string>>;

/** One step of an action. Phases are data: listed, printed and tested in the order in which they run. */
export interface Phase<Scope> {
    /** Short and stable, for example `drain`. */
    readonly name: string;
    readonly purpose: Purpose;
    /** What it does to whom, in words for the person who watches. */
    title(scope: Scope): string;
    /** Of a lockstep phase: the hosts that its events name instead of the cluster, if there are any. */
    subjects?(): readonly string[];
    /** Left out: always. */
    shouldRun?(scope: Scope): boolean;
    /** How long it waits at most, for the person who watches; the phase itself keeps to it. */
    deadline?(scope: Scope): Duration;
    /** Idempotent: running it again after an interruption finishes what is left. */
    run(scope: Scope): Promise<void>;
    /** Of a verification: one attempt before the run starts. What fails then is not required after the change. */
    trial?(context: Pick<Scope, keyof Scope & ("inventory" | "ports" | "settings" | "host")>): Promise<Failures>;
    /** Of a change that stops nothing: accepted downtime does not excuse the requests that fail during it. */
    readonly keepsServing?: true;
    /** From this phase on, a signal no longer stops the sequence. */
    readonly isFinal?: true;
    /**
     * Of a change past which there is no return: whether it may still have to be made. Asked when another driver has ended right
     * before or in the middle of it.
     */
    pending?(scope: Scope): Promise<boolean>;
    /** Puts back what `run` has changed, as it was found, when a later phase refuses to go on. */
    undo?(scope: Scope): Promise<void>;
}
