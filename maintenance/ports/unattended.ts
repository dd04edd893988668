import { z } from "zod";
import { verbatim } from "../base/verbatim";

/** The maximum length of a stored reason. A ConfigMap holds 1 MiB, and a refusal can name hundreds of hosts. */
export const MAX_REASON = 2000;

const time = z.iso.datetime();

const schedule = z.object({
    /** When an invocation last reported. */
    seenAt: time,
    /** Set until an invocation succeeds. `runId` is the run that stopped, which accounts for the refusals after it. */
    blocked: z
        .object({
            since: time,
            reason: z.string(),
            runId: z.string().optional(),
            /** A repair that has failed. `fenceId` is the run in the host's drain record. */
            failedRepair: z.object({ fenceId: z.string(), attemptsLeft: z.number() }).optional(),
        })
        .optional(),
    /** Hosts that a run has planned and not finished, with the start of the first such run. */
    waitingSince: z.record(z.string(), time),
});

/** What unattended runs, `quorate pause` and `quorate status` share, on whichever machines they run. */
export const unattendedSchema = z.object({
    pause: z.object({ by: z.string(), reason: z.string(), until: time }).optional(),
    /** A failed host or an exceeded error budget. It stops all unattended runs until an operator accepts it. */
    fault: z.object({ runId: z.string(), reason: z.string() }).optional(),
    /** By name: the command, with any roles and pools that it selects, and a hash of its selector. */
    schedules: z.record(z.string(), schedule),
});

/** See {@link unattendedSchema}. */
export type UnattendedState = z.output<typeof unattendedSchema>;
/** The invocations of one timer. */
export type Schedule = z.output<typeof schedule>;
/** How often the timer may still try to finish a repair. */
export type FailedRepair = NonNullable<NonNullable<Schedule["blocked"]>["failedRepair"]>;
/** What `quorate pause` has stored. */
export type Pause = NonNullable<UnattendedState["pause"]>;
/** What an unattended run has caused. */
export type RunFault = NonNullable<UnattendedState["fault"]>;

/** ConfigMap `quorate-unattended` in kube-system. It is written without the cluster lock. */
export interface UnattendedStore {
    /** @throws StoredFormatError if it is damaged or newer */
    read(): Promise<UnattendedState>;
    /** Returns the new state. After a concurrent write, `change` is applied again. */
    update(change: (state: UnattendedState) => UnattendedState): Promise<UnattendedState>;
}

/** Undefined once it has expired. */
export function activePause({ pause }: UnattendedState, now: Date): Pause | undefined {
    return pause && now.getTime() < Date.parse(pause.until) ? pause : undefined;
}

/** Describes a pause. Completes the sentence "unattended runs are ...". */
export function pauseText({ by, reason, until }: Pause): string {
    return `paused by ${by} until ${until}: ${verbatim(reason)}`;
}

/**
 * Whether failed requests or an outage have caused a fault. Such a fault does not stop the renewal of certificates. The
 * stored record has only the reason.
 */
export function isOfBudget({ reason }: Pick<RunFault, "reason">): boolean {
    return reason.includes("; the error budget is ");
}

/** The first of two faults, unless only the second stops every timer. */
export function worseFault(first: RunFault | undefined, second: RunFault | undefined): RunFault | undefined {
    return first === undefined || (second !== undefined && isOfBudget(first) && !isOfBudget(second)) ? second : first;
}

/** Describes a fault. Completes the sentence "unattended runs are ...". */
export function faultText({ runId, reason }: RunFault): string {
    return `stopped since run ${runId}: ${reason}`;
}

/** How unattended runs start again. */
export function faultAdvice({ runId }: RunFault): string {
    return `fix the cause, then allow unattended runs again with \`quorate unpause --accept-faults ${runId}\``;
}
