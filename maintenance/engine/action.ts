import type { Phase } from "../base/phase";
import type { RunReporter } from "../base/runReporter";
import type { StopRequest } from "../base/stopRequest";
import type { Window } from "../base/window";
import type { Outage } from "../ports/outages";
import type { Context, HostScope, RecoveryContext, RollingContext, Scope } from "../phases/hostScope";
import type { OutageJudge } from "../probe/services/serviceWatch";
import type { Journal } from "./journal/journal";
import type { MirroredJournal } from "./journal/mirroredJournal";
import type { Plan, Step } from "./plan";

/** The command that continues most interrupted runs. */
export const RESUME = "quorate resume";

/** A kind of change to a cluster, such as a reboot or an upgrade, described as data. One engine runs every action. */
export interface Action<C extends Context = RollingContext> {
    /** Stored in journals. */
    readonly name: string;
    /** Its name in messages, as in `reboot of cp1`. */
    readonly noun: string;
    /** The command that starts it: `quorate reboot`. */
    readonly command: string;
    /** When the command runs this action instead of its usual one: `with a single control plane`. */
    readonly where?: string;
    /** The command that resumes an interrupted run: `quorate resume`. */
    readonly resumeCommand: string;
    readonly sequences: Sequences<C>;
    /**
     * Only for an action that is resumed from a journal on this machine: how the journal stores its settings, which hold no secret. The others
     * read their progress from the hosts, so any machine can finish them.
     */
    readonly journal?: {
        write(settings: C["settings"]): unknown;
        read(stored: unknown): C["settings"];
    };
    /** Only for an action that may stop what no other host can take over. */
    readonly downtime?: Downtime<C>;
    /**
     * Prepares a run: wraps its ports so that each change verifies the cluster lock, and adds what the settings ask
     * for, such as hooks. If omitted, the lock is verified around each phase.
     */
    equip?(run: PlanRun<C>, guard: Guard): PlanRun<C>;
    /** Sets or removes a marker, such as a taint, on hosts that are still to be changed. Failures are warnings. */
    markPending?(run: PlanRun<C>, hosts: readonly string[], isPending: boolean): Promise<void>;
    /** Removes all those marks at the end of a run. */
    cleanUp?(run: PlanRun<C>): Promise<void>;
    /** Decides when the next hosts may start. If omitted, each step starts as soon as the previous one has finished. */
    readonly scheduler?: Scheduler<C>;
    /**
     * Whether a resumed run first rolls back its hosts in progress where possible, and then waits for a healthy cluster
     * before it starts them again.
     */
    startsOver?(run: PlanRun<C>): Promise<boolean>;
    /** Which of a step's remaining hosts are changed next, concurrently. By default all of them. */
    nextBatch?(run: PlanRun<C>, left: readonly string[]): Promise<readonly string[]>;
    /** Whether the run continues without a host that was rolled back for this reason. */
    skips?(run: PlanRun<C>, because: Error): boolean;
    /** Lets `quorate abort` give up on a stuck host. If omitted, it keeps the lock for as long as the host is stuck. */
    readonly stuckHosts?: StuckHosts<C>;
    /** Describes what is wrong with the cluster after the last host; empty if it is healthy. */
    verify?(run: PlanRun<C>, hosts: readonly string[]): Promise<string>;
    /** Optional work once the cluster is verified and no further host can start. It leaves nothing to roll back. */
    afterHosts?(run: PlanRun<C>): Promise<AfterHosts>;
    /** Says which outages of Services are the run's. If omitted, none is. */
    outageJudge?(run: PlanRun<C>): OutageJudge;
    /** The last line that a run prints. If omitted, the cause of a rollback is thrown instead. */
    summary?(outcome: RunOutcome): string;
}

/** The result of {@link Action.afterHosts}. Either text may be empty. */
export interface AfterHosts {
    /** What was done, for the run's last line. */
    readonly summary: string;
    /** What has not recovered from it. */
    readonly unhealthy: string;
}

/** Decides when the next hosts may start. No host is in progress while it waits. */
export interface Scheduler<C extends Context = RollingContext> {
    /** Returns the hosts that are not deferred. @param isLast whether they start next, so that costly checks are due */
    withoutDeferred(run: PlanRun<C>, hosts: readonly string[], isLast: boolean): Promise<string[]>;
    /** Whether a step may run before earlier steps that are deferred. */
    mayOvertake(run: PlanRun<C>, step: Step, deferred: readonly Step[]): Promise<boolean>;
    /** Waits until any of these deferred hosts may start. Returns why none may; empty if one may. */
    awaitDeferred(run: PlanRun<C>, hosts: readonly string[]): Promise<string>;
    /** Pauses after a host. Returns early with a reason to stop the run. */
    delay(run: PlanRun<C>): Promise<Stopped | undefined>;
    /** Waits until the cluster is ready for these hosts, or a signal arrives. Returns why it is not ready; empty if it is. */
    awaitCluster(run: PlanRun<C>, next: readonly string[]): Promise<string>;
}

/** How `quorate abort` releases a cluster although a host fails again in a phase in which it has already failed. */
export interface StuckHosts<C extends Context = RollingContext> {
    /** The scope for repeating that phase, with shorter timeouts. */
    withShortTimeouts(scope: HostScope<C>): HostScope<C>;
    /** Leaves the host as it is, in a state that later runs respect. Returns what the operator has to do. */
    abandon(scope: HostScope<C>, phase: string): Promise<string>;
}

/** What all hosts of a run share. */
export type HostRunContext<C extends Context = RollingContext> = C & {
    readonly runId: string;
    readonly journal: Journal;
    readonly reporter: RunReporter;
    readonly stop: StopRequest;
    readonly action: Action<C>;
    /** The action's sequences, including the operator's hooks. */
    readonly sequences: Sequences<C>;
    /** Verifies the cluster lock around each phase. Missing if the ports do that themselves. */
    readonly guard?: Guard;
};

/** A run of a plan. If the run is resumed, the journal has its progress. */
export type PlanRun<C extends Context = RollingContext> = HostRunContext<C> & {
    readonly plan: Plan;
    readonly journal: Journal & Partial<Pick<MirroredJournal, "settle">>;
    /** No host starts outside this window. */
    readonly window?: Window | undefined;
    /** Called when the cluster is ready for the next hosts, and no host is in progress. */
    readonly beforeHosts?: () => Promise<void>;
    /** Why no further host may start: the error budget, or the supervisor of an unattended run. */
    readonly stopReason?: () => Promise<Stopped | undefined>;
    /** Why the error budget rules out optional work, also where it stops no host. */
    readonly overBudget?: () => Promise<string | undefined>;
};

/** Why a run has stopped early: a host was rolled back, or the next one was not started. */
export interface Stopped {
    readonly kind: "refused" | "failed" | "interrupted" | "window-closed";
    readonly why: string;
    readonly cause?: Error;
    /** The error budget has stopped the run. The engine says how to continue. */
    readonly isForBudget?: true;
    /** Every host that is left is deferred or refused. */
    readonly isDeferred?: true;
}

/** The result of a run that has no host in progress. */
export type RunOutcome =
    /** `unhealthy` says why the cluster is unhealthy afterwards; empty if it is healthy. */
    | {
          readonly kind: "finished";
          readonly skipped: readonly string[];
          readonly unhealthy: string;
          readonly afterHosts?: string;
      }
    /** `left` are the hosts that were not changed. */
    | (Stopped & { readonly left: readonly string[] });

/** How an action handles a cluster that lacks redundancy. */
export interface Downtime<C extends Context = RollingContext> {
    /** What a step makes unavailable on one of its hosts. */
    outages(context: C, step: Step, host: string): readonly Outage[];
    /** Whether the operator has accepted this outage. */
    isAccepted(context: C, outage: Outage): boolean;
    /** Checks over SSH that no API server is ready. */
    isApiDown(context: C): Promise<boolean>;
}

/** Runs a change only while this run holds the cluster lock. @throws LockLostError */
export type Guard = <T>(change: () => Promise<T>) => Promise<T>;

/** Phases in order; those of one inner list run concurrently. */
export type Steps<S = HostScope> = readonly (readonly Phase<S>[])[];

interface Phases<S> {
    /** Prepares the change. After a refusal or a signal, these are undone in reverse order. */
    readonly away: Steps<S>;
    readonly change: Phase<S>;
    /** Verifies the change, and returns the hosts to service. */
    readonly back: Steps<S>;
    /** Which failures also undo every phase that has started. Any other failure leaves the hosts as they are, and the cluster locked. */
    readonly rollback?: "before-change" | "always";
}

/** What an action does with each host of a step. */
export interface HostSequence<C extends Context = RollingContext> extends Phases<HostScope<C>> {
    readonly lockstep?: false;
}

/** Runs once for a step, however many hosts that has, or none: each phase finishes everywhere before the next one starts. */
export interface LockstepSequence<C extends Context> extends Phases<Scope<C>> {
    readonly lockstep: true;
}

/** A sequence of a single phase that leaves nothing half done. */
export function singlePhase<Settings>(
    change: Phase<Scope<RecoveryContext<Settings>>>,
): LockstepSequence<RecoveryContext<Settings>> {
    return { lockstep: true, away: [], change, back: [], rollback: "always" };
}

export type Sequence<C extends Context = RollingContext> = HostSequence<C> | LockstepSequence<C>;

/** By name. Rolling actions name theirs after the roles of hosts. */
export type Sequences<C extends Context = RollingContext> = Readonly<Record<string, Sequence<C>>>;

/** The sequence that a step runs. @throws Error when the action has none of that name */
export function sequenceFor<C extends Context>(sequences: Sequences<C>, step: Step): Sequence<C> {
    const name = step.sequence ?? step.role ?? "";
    const sequence = sequences[name];
    if (sequence === undefined) throw new Error(`this action has no sequence for ${name}; expected a plan without it`);
    return sequence;
}

/** The steps of a sequence, in order. */
export function allSteps<C extends Context>({ away, change, back }: Sequence<C>): Steps<HostScope<C>> {
    return [...away, [change], ...back];
}

/** Every phase of a sequence, in order. */
export function allPhases<C extends Context>(sequence: Sequence<C>): readonly Phase<HostScope<C>>[] {
    return allSteps(sequence).flat();
}
