import type { InventoryHost } from "../../model/inventory";
import { ageOf, type ClockReading } from "../base/clock";
import { errorLine, InterruptedError, LockLostError, RefusedError, RollbackError } from "../base/errors";
import type { Phase } from "../base/phase";
import { interruptibleClock } from "../base/stopRequest";
import { stopsApi } from "../ports/outages";
import { type Context, type HostScope, newBatchScope, GATE_VALIDITY, type HostRunScope } from "../phases/hostScope";
import { allPhases, type Sequence, sequenceFor, type HostRunContext } from "./action";
import { failedPhases, runState } from "./journal/runState";
import { type Step, subjectOf } from "./plan";

// Runs the phases of one host. A sequence has three parts: `away` takes the host out of service and can be rolled back,
// `change` is the point of no return, and `back` verifies the host and returns it to service.

/** Prefixes the name of a phase that is rolled back, in events and errors. */
const UNDO = "undo-";

export type HostRunResult = { readonly kind: "done" } | { readonly kind: "put-back"; readonly because: Error };

/** A host is stuck in the middle of its sequence, so the run must stop. */
export class HostRunFailed extends Error {
    constructor(
        readonly host: string,
        readonly phase: string,
        override readonly cause: unknown,
        /** If the rollback is what failed: the error that caused the rollback. */
        because?: Error,
    ) {
        const why = because === undefined ? "" : `; it was being rolled back, because ${errorLine(because)}`;
        super(`${host} failed in phase ${phase}: ${errorLine(cause)}${why}`);
        this.name = "HostRunFailed";
    }
}

/** Details for the events of a phase. */
interface PhaseEventOptions {
    /** The phase is being rolled back. */
    readonly undone?: boolean;
    readonly deadlineMs?: number | undefined;
    /** The cause of the rollback. */
    readonly because?: Error | undefined;
}

/** Runs one sequence for a host or a lockstep step, resuming from its state in the journal. */
export class HostRun<C extends Context> {
    private isInterruptible = false;
    private isPrepared = false;
    /** When the last gate that passed read the cluster. */
    private lastGateAt: ClockReading | undefined;
    /** During an abort, the phases that had already failed. */
    private stuckIn: readonly string[] = [];
    private readonly scope: HostScope<C>;
    private readonly sequence: Sequence<C>;
    private readonly subject: string;

    /** @param key the host's name, or the step's {@link lockstepKey} */
    constructor(
        private readonly context: HostRunContext<C>,
        private readonly step: Step,
        private readonly key: string,
        batch: readonly string[],
        shared = newBatchScope(),
    ) {
        const { inventory, ports, journal, reporter, stop, sequences } = context;
        const host = inventory.hosts.find(({ name }) => name === key);
        this.subject = subjectOf(key);
        this.sequence = sequenceFor(sequences, { ...step, ...(host && { role: host.role }) });
        const runScope: HostRunScope = {
            runId: context.runId,
            action: context.action,
            batch: this.sequence.lockstep ? step.hosts : batch,
            outages: context.action.downtime?.outages(context, step, key),
            ...shared,
            // `runState` omits the notes of an earlier attempt that was rolled back.
            notes: {
                read: (name, of = key) => runState(journal.entries)[of]?.notes[name],
                write: (name, value) => journal.append({ kind: "note", host: key, key: name, value }),
            },
            progress: {
                report: (line) => reporter.observed(this.subject, line),
                warn: (line) => reporter.warn(host ? `${key}: ${line}` : line),
            },
            hasFinished: (phase) => this.record()?.finished.includes(phase) ?? false,
            confirmOut: () => this.confirmOut(),
            passedGate: (checkedAt) => void (this.lastGateAt = checkedAt),
        };
        const clock = interruptibleClock(ports.clock, stop, () => this.isInterruptible);
        // Lockstep phases are typed without a host.
        this.scope = { ...context, ...runScope, ports: { ...ports, clock }, host: host as InventoryHost };
    }

    /**
     * Runs the sequence. A refusal, a signal before the change, or a failure that the sequence rolls back leaves everything as it was.
     * @throws HostRunFailed with the host as it is
     */
    async run(): Promise<HostRunResult> {
        if (this.record()?.isRollingBack) await this.rollBack();
        try {
            if (this.isPastPointOfNoReturn()) await this.prepareAgain();
            else {
                await this.prepare();
                await this.journalHost("back"); // Marks the point of no return.
            }
            await this.runPhase(this.sequence.change);
            for (const group of this.sequence.back) await this.runConcurrently(group);
        } catch (error) {
            const because = causeOf(error);
            if (!(because instanceof Error && this.shouldRollBackAfter(error))) throw error;
            // "away" clears the mark of the point of no return. So if the process dies during the rollback, `abort`
            // finishes the rollback; `resume` finishes it and starts over.
            if (this.isPastPointOfNoReturn()) await this.journalHost("away");
            await this.rollBack(because);
            return { kind: "put-back", because };
        }
        await this.journalHost("done");
        return { kind: "done" };
    }

    /**
     * Rolls back the phases that have started, in reverse order.
     * @param because the cause of the rollback
     * @throws HostRunFailed if a phase cannot be rolled back
     */
    async rollBack(because?: Error): Promise<void> {
        const { away } = this.sequence;
        const begun = this.record()?.begun ?? [];
        // In mode `undo` there is no journal to tell which phases have run, so all that could have are rolled back.
        const phases =
            this.step.mode === "undo"
                ? away.flat().filter((phase: Phase<HostScope<C>>) => phase.shouldRun?.(this.scope) ?? true)
                : allPhases(this.sequence).filter(({ name }) => begun.includes(name));
        for (const phase of phases.toReversed()) {
            const undo = async () => phase.undo?.(this.scopeOf(phase));
            if (phase.undo) await this.withEvents(phase, undo, { undone: true, because });
            await this.journalPhase(phase.name, "undone");
        }
        await this.journalHost("put-back");
    }

    /**
     * Rolls the host back, or finishes it if it is past the point of no return. A phase that fails for the second time is not
     * waited for again, if the host may be abandoned.
     * @returns why the host was abandoned, and what to do; undefined if it is back in service
     * @throws HostRunFailed
     */
    async abort(mayAbandon: boolean): Promise<string | undefined> {
        const { action, journal } = this.context;
        if (mayAbandon) this.stuckIn = failedPhases(journal.entries, this.key);
        try {
            await (this.isPastPointOfNoReturn() ? this.run() : this.rollBack());
            return undefined;
        } catch (error) {
            if (!(error instanceof HostRunFailed) || error.cause instanceof LockLostError) throw error;
            const phase = error.phase.replace(UNDO, "");
            if (action.stuckHosts === undefined || !this.stuckIn.includes(phase)) throw error;
            const next = await action.stuckHosts.abandon(this.scope, phase).catch((cause: unknown) => {
                throw cause instanceof LockLostError ? cause : error;
            });
            return `${error.message}; ${next}`;
        }
    }

    private scopeOf({ name }: Phase<HostScope<C>>): HostScope<C> {
        const impatient = this.stuckIn.includes(name) && this.context.action.stuckHosts?.withShortTimeouts(this.scope);
        return impatient || this.scope;
    }

    /** Whether the change may have started. */
    private isPastPointOfNoReturn(): boolean {
        return this.record()?.stage === "back";
    }

    private shouldRollBackAfter(error: unknown): boolean {
        const { rollback } = this.sequence;
        const isFailure = error instanceof HostRunFailed && !(error.cause instanceof LockLostError);
        if (causeOf(error) instanceof RollbackError) return true;
        if (this.isPastPointOfNoReturn()) return isFailure && rollback === "always" && this.step.mode !== "finish";
        return isRefusalOrSignal(causeOf(error)) || (isFailure && rollback !== undefined);
    }

    private async prepare(): Promise<void> {
        const checkStop = () => this.isInterruptible && this.context.stop.check();
        this.context.stop.check();
        await this.journalHost("away");
        this.isInterruptible = true;
        try {
            for (const group of this.sequence.away) {
                checkStop();
                if (group.some(({ isFinal }) => isFinal)) this.isInterruptible = false;
                await this.runConcurrently(group);
            }
            checkStop();
        } finally {
            this.isInterruptible = false;
        }
        this.isPrepared = true;
    }

    /**
     * Repeats the gates and the preparation before the change, without the option of a rollback: the previous quorate
     * process may have exited hours ago. The change may also be in progress already, so this checks before each step
     * whether it is still pending.
     */
    private async prepareAgain(): Promise<void> {
        this.isPrepared = false;
        for (const group of this.sequence.away) {
            if (!(await this.isPending())) return;
            try {
                await this.runConcurrently(group);
            } catch (error) {
                if (await this.isPending()) throw error;
                return;
            }
        }
        this.isPrepared = await this.isPending();
    }

    private async confirmOut(): Promise<boolean> {
        const age = this.lastGateAt === undefined ? 0 : ageOf(this.lastGateAt, this.context.ports.clock);
        if (this.isPrepared && age > GATE_VALIDITY.milliseconds) await this.prepareAgain();
        return this.isPrepared;
    }

    private async isPending(): Promise<boolean> {
        const { change } = this.sequence;
        // No gate can pass during the outage that the change has caused. Only finishing the change ends it.
        const mayHaveStoppedApi = this.scope.outages?.some(stopsApi) && this.record()?.begun.includes(change.name);
        if (mayHaveStoppedApi && (await this.context.action.downtime?.isApiDown(this.context))) return false;
        return (await change.pending?.(this.scope)) ?? true;
    }

    /** Whose requests may fail during a phase, with the operator's consent. The only ingress server may already stop with the drain. */
    private acceptedDowntime(isDisruptive: boolean): string[] {
        const outages = this.scope.outages
            ?.filter((outage) => this.context.action.downtime?.isAccepted(this.context, outage))
            .filter(({ part }) => isDisruptive || part === "ingress");
        return [...new Set(outages?.flatMap(({ affects }) => affects))];
    }

    /**
     * Runs phases concurrently, and waits for all of them. Of several failures, it prefers one that rules out a
     * rollback.
     */
    private async runConcurrently(phases: readonly Phase<HostScope<C>>[]): Promise<void> {
        const results = await Promise.allSettled(phases.map((phase) => this.runPhase(phase)));
        const failures = results.flatMap((result) => (result.status === "rejected" ? [result.reason as unknown] : []));
        if (failures.length > 0) throw failures.find((failure) => !isRefusalOrSignal(causeOf(failure))) ?? failures[0];
    }

    private async runPhase(phase: Phase<HostScope<C>>): Promise<void> {
        if (phase.shouldRun && !phase.shouldRun(this.scope)) return;
        await this.journalPhase(phase.name, "started");
        const deadlineMs = phase.deadline?.(this.scopeOf(phase)).milliseconds;
        await this.withEvents(phase, () => this.invoke(phase), { deadlineMs });
        await this.journalPhase(phase.name, "finished");
    }

    /** After the point of no return, a refusal becomes an ordinary failure, unless the phase may still refuse. */
    private async invoke(phase: Phase<HostScope<C>>): Promise<void> {
        try {
            await phase.run(this.scopeOf(phase));
        } catch (error) {
            const { lockstep, away, rollback } = this.sequence;
            const isLateRefusal = error instanceof RefusedError && this.isPastPointOfNoReturn();
            const mayStillRefuse = rollback === "always" || (lockstep && away.flat().some((each) => each === phase));
            if (!isLateRefusal || mayStillRefuse) throw error;
            const next = `it stays out of service: fix this, then run \`${this.context.action.resumeCommand}\``;
            throw new Error(this.sequence.lockstep ? error.seen.join("; ") : `${error.seen.join("; ")}; ${next}`);
        }
    }

    /** Reports the work as events, and records its failure in the journal. @throws HostRunFailed */
    private async withEvents(
        running: Phase<HostScope<C>>,
        work: () => Promise<void>,
        { undone = false, deadlineMs, because }: PhaseEventOptions,
    ): Promise<void> {
        const { name, purpose, title, subjects, keepsServing } = running;
        const phase = undone ? UNDO + name : name;
        const { reporter, ports } = this.context;
        const host = this.subject;
        const named = subjects?.() ?? [];
        const downtime = this.acceptedDowntime(
            !keepsServing && (undone || purpose === "change" || this.isPastPointOfNoReturn()),
        );
        const event = (state: "started" | "finished" | "failed", detail: string) =>
            (named.length > 0 ? named : [host]).forEach((subject) =>
                reporter.event({
                    time: ports.clock.now().toISOString(),
                    host: subject,
                    phase,
                    purpose,
                    state,
                    detail,
                    ...(deadlineMs === undefined ? {} : { deadlineMs }),
                    ...(downtime.length > 0 && { downtime }),
                }),
            );
        event("started", undone ? `roll back "${title(this.scope)}"` : title(this.scope));
        try {
            await (this.context.guard?.(work) ?? work());
        } catch (error) {
            event("failed", errorLine(error));
            await this.journalPhase(name, "failed", errorLine(causeOf(error)));
            // The change may have repeated earlier phases, whose failure already names its phase.
            throw error instanceof HostRunFailed ? error : new HostRunFailed(host, phase, error, because);
        }
        event("finished", "");
    }

    private journalPhase(phase: string, state: "started" | "finished" | "failed" | "undone", detail?: string) {
        const entry = { kind: "phase", host: this.key, phase, state } as const;
        return this.context.journal.append(detail === undefined ? entry : { ...entry, detail });
    }

    private journalHost(state: "away" | "back" | "done" | "put-back") {
        return this.context.journal.append({ kind: "host", host: this.key, state });
    }

    private record() {
        return runState(this.context.journal.entries)[this.key];
    }
}

function causeOf(error: unknown): unknown {
    return error instanceof HostRunFailed ? error.cause : error;
}

/** Nothing is broken after a refusal or a signal, so the host is rolled back. */
function isRefusalOrSignal(cause: unknown): cause is RefusedError | InterruptedError {
    return cause instanceof RefusedError || cause instanceof InterruptedError;
}
