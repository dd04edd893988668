import { Duration } from "../../model/duration";

/**
 * What a phase is for. Phases with the same purpose share a colour in the report. `check` runs before any change, and
 * `proof` verifies that the change has worked.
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
    /** Describes the phase and its target, for the progress display. */
    title(scope: Scope): string;
    /** For a lockstep phase: the hosts that its events name instead of the cluster, if there are any. */
    subjects?(): readonly string[];
    /** If omitted, the phase always runs. */
    shouldRun?(scope: Scope): boolean;
    /** The phase's timeout, for the progress display only. The phase must enforce it itself. */
    deadline?(scope: Scope): Duration;
    /** Idempotent: running it again after an interruption finishes what is left. */
    run(scope: Scope): Promise<void>;
    /**
     * For a verification: one attempt before the run starts. What already fails then is not required after the change.
     */
    trial?(context: Pick<Scope, keyof Scope & ("inventory" | "ports" | "settings" | "host")>): Promise<Failures>;
    /** For a change that stops nothing: accepted downtime does not excuse the requests that fail during it. */
    readonly keepsServing?: true;
    /** From this phase on, a signal no longer stops the sequence. */
    readonly isFinal?: true;
    /**
     * For an irreversible change: whether it may still have to be made. Called on resume, if the previous quorate
     * process exited right before or during this phase.
     */
    pending?(scope: Scope): Promise<boolean>;
    /** Rolls back what `run` has changed, if a later phase refuses to continue. */
    undo?(scope: Scope): Promise<void>;
}
