import type { InventoryHost } from "../../model/inventory";
import { ageOf, type ClockReading } from "../base/clockReading";
import { errorLine } from "../base/errorLine";
import { InterruptedError } from "../base/interruptedError";
import { LockLostError } from "../base/lockErrors";
import type { Phase } from "../base/phase";
import { RefusedError } from "../base/refusedError";
import { RollbackError } from "../base/rollbackError";
import { interruptibleClock } from "../base/stopRequest";
import { stopsApi } from "../cluster/outages";
import { type Context, type HostScope, newBatchScope, STILL_TRUE, type TurnScope } from "../phases/hostScope";
import { allPhases, type Sequence, sequenceFor, type TurnContext } from "./action";
import { failedPhases, runState } from "./journal/runState";
import { type Step, subjectOf } from "./plan";

/** Prefixes the name of a phase that is rolled back, in events and errors. */
const UNDO = "undo-";

export type TurnResult = { readonly kind: "done" } | { readonly kind: "put-back"; readonly because: Error };

/** A host is stuck in the middle of its turn: the run must stop. */
export class TurnFailed extends Error {
    constructor(
        readonly host: string,
        readonly phase: string,
        override readonly cause: unknown,
        /** Why the host was to be put back, when that is what failed. */
        because?: Error,
    ) {
        const why = because === undefined ? "" : `; it was being rolled back, because ${errorLine(because)}`;
        super(`${host} failed in phase ${phase}: ${errorLine(cause)}${why}`);
        this.name = "TurnFailed";
    }
}

/** What belongs to a phase that is told. */
interface Telling {
    /** It is being put back. */
    readonly undone?: boolean;
    readonly deadlineMs?: number | undefined;
    /** Why it is put back. */
    readonly because?: Error | undefined;
}

/** One run through a sequence, for a host or a lockstep step, from wherever the journal says that it is. */
export class HostTurn<C extends Context> {
    private isReturnPossible = false;
    private isOut = false;
    /** When the last gate has looked. */
    private gated: ClockReading | undefined;
    /** During an abort, the phases that had already failed. */
    private stuckIn: readonly string[] = [];
    private readonly scope: HostScope<C>;
    private readonly sequence: Sequence<C>;
    private readonly subject: string;

    /** @param key the host's name, or the step's {@link lockstepKey} */
    constructor(
        private readonly context: TurnContext<C>,
        private readonly step: Step,
        private readonly key: string,
        batch: readonly string[],
        shared = newBatchScope(),
    ) {
        const { inventory, ports, journal, reporter, stop, sequences } = context;
        const host = inventory.hosts.find(({ name }) => name === key);
        const subject = (this.subject = subjectOf(key));
        this.sequence = sequenceFor(sequences, { ...step, ...(host && { role: host.role }) });
        const added: TurnScope = {
            runId: context.runId,
            action: context.action,
            together: this.sequence.lockstep ? step.hosts : batch,
            outages: context.action.downtime?.outages(context, step, key),
            ...shared,
            // Notes of an earlier turn that was rolled back do not count.
            notes: {
                read: (name, of = key) => runState(journal.entries)[of]?.notes[name],
                write: (name, value) => journal.append({ kind: "note", host: key, key: name, value }),
            },
            progress: {
                report: (line) => reporter.observed(subject, line),
                warn: (line) => reporter.warn(host ? `${key}: ${line}` : line),
            },
            hasFinished: (phase) => this.record()?.finished.includes(phase) ?? false,
            confirmOut: () => this.confirmOut(),
            passedGate: (asked) => void (this.gated = asked),
        };
        const clock = interruptibleClock(ports.clock, stop, () => this.isReturnPossible);
        // Lockstep phases are typed without a host.
        this.scope = { ...context, ...added, ports: { ...ports, clock }, host: host as InventoryHost };
    }

    /**
     * Runs the sequence. A refusal, a signal before the change, or a failure that the sequence rolls back leaves everything as it was.
     * @throws TurnFailed with the host as it is
     */
    async run(): Promise<TurnResult> {
        if (this.record()?.isRollingBack) await this.putBack();
        try {
            if (this.isPastReturn()) await this.takeOutAgain();
            else {
                await this.takeOut();
                await this.mark("back");
            }
            await this.runPhase(this.sequence.change);
            for (const together of this.sequence.back) await this.runTogether(together);
        } catch (error) {
            const because = causeOf(error);
            if (!(because instanceof Error && this.rollsBack(error))) throw error;
            // If the process dies during the rollback, `abort` finishes it; `resume` finishes it and starts over.
            if (this.isPastReturn()) await this.mark("away");
            await this.putBack(because);
            return { kind: "put-back", because };
        }
        await this.mark("done");
        return { kind: "done" };
    }

    /**
     * Undoes the phases that have started, the last one first.
     * @param because why
     * @throws TurnFailed when something cannot be undone
     */
    async putBack(because?: Error): Promise<void> {
        const { away } = this.sequence;
        const begun = this.record()?.begun ?? [];
        // Without a journal, any of them may have run.
        const phases =
            this.step.mode === "undo"
                ? away.flat().filter((phase: Phase<HostScope<C>>) => phase.shouldRun?.(this.scope) ?? true)
                : allPhases(this.sequence).filter(({ name }) => begun.includes(name));
        for (const phase of phases.toReversed()) {
            const undo = async () => phase.undo?.(this.scopeOf(phase));
            if (phase.undo)
                await this.tell(phase, undo, { undone: true, because }).catch(async (error: unknown) => {
                    await this.enter(phase, "failed", errorLine(causeOf(error)));
                    throw error;
                });
            await this.enter(phase, "undone");
        }
        await this.mark("put-back");
    }

    /**
     * Rolls the host back, or finishes it if it is past the point of no return. A phase that fails for the second time is not
     * waited for again, if the host may be abandoned.
     * @returns why the host was abandoned, and what to do; undefined if it is back in service
     * @throws TurnFailed
     */
    async abort(mayAbandon: boolean): Promise<string | undefined> {
        const { action, journal } = this.context;
        if (mayAbandon) this.stuckIn = failedPhases(journal.entries, this.key);
        try {
            await (this.isPastReturn() ? this.run() : this.putBack());
            return undefined;
        } catch (error) {
            if (!(error instanceof TurnFailed) || error.cause instanceof LockLostError) throw error;
            const phase = error.phase.replace(UNDO, "");
            if (action.stuckHosts === undefined || !this.stuckIn.includes(phase)) throw error;
            const next = await action.stuckHosts.abandon(this.scope, phase).catch((cause: unknown) => {
                throw cause instanceof LockLostError ? cause : error;
            });
            return `${error.message}; ${next}`;
        }
    }

    private scopeOf({ name }: Phase<HostScope<C>>): HostScope<C> {
        return (this.stuckIn.includes(name) && this.context.action.stuckHosts?.hurry(this.scope)) || this.scope;
    }

    /** Whether the change may have started. */
    private isPastReturn(): boolean {
        return this.record()?.stage === "back";
    }

    private rollsBack(error: unknown): boolean {
        const { rollback } = this.sequence;
        const isFailure = error instanceof TurnFailed && !(error.cause instanceof LockLostError);
        if (causeOf(error) instanceof RollbackError) return true;
        if (this.isPastReturn()) return isFailure && rollback === "always" && this.step.mode !== "finish";
        return isReturnable(causeOf(error)) || (isFailure && rollback !== undefined);
    }

    private async takeOut(): Promise<void> {
        const checkStop = () => this.isReturnPossible && this.context.stop.check();
        this.context.stop.check();
        await this.mark("away");
        this.isReturnPossible = true;
        try {
            for (const together of this.sequence.away) {
                checkStop();
                if (together.some(({ isFinal }) => isFinal)) this.isReturnPossible = false;
                await this.runTogether(together);
            }
            checkStop();
        } finally {
            this.isReturnPossible = false;
        }
        this.isOut = true;
    }

    /**
     * A driver that ended right before the change may have done so hours ago: everything is asked and done once more, but for
     * turning back. The change may also be under way and take its time, so it is asked for again before each step.
     */
    private async takeOutAgain(): Promise<void> {
        this.isOut = false;
        for (const together of this.sequence.away) {
            if (!(await this.isPending())) return;
            try {
                await this.runTogether(together);
            } catch (error) {
                if (await this.isPending()) throw error;
                return;
            }
        }
        this.isOut = await this.isPending();
    }

    private async confirmOut(): Promise<boolean> {
        const age = this.gated === undefined ? 0 : ageOf(this.gated, this.context.ports.clock);
        if (this.isOut && age > STILL_TRUE.milliseconds) await this.takeOutAgain();
        return this.isOut;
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
        if (!this.context.action.downtime?.isAccepted(this.context)) return [];
        const outages = this.scope.outages?.filter(({ part }) => isDisruptive || part === "ingress");
        return [...new Set(outages?.flatMap(({ affects }) => affects))];
    }

    /** A failure counts once all have come to their end; one after which the host can be put back counts least. */
    private async runTogether(phases: readonly Phase<HostScope<C>>[]): Promise<void> {
        const results = await Promise.allSettled(phases.map((phase) => this.runPhase(phase)));
        const failures = results.flatMap((result) => (result.status === "rejected" ? [result.reason as unknown] : []));
        if (failures.length > 0) throw failures.find((failure) => !isReturnable(causeOf(failure))) ?? failures[0];
    }

    private async runPhase(phase: Phase<HostScope<C>>): Promise<void> {
        if (phase.shouldRun && !phase.shouldRun(this.scope)) return;
        await this.enter(phase, "started");
        const deadlineMs = phase.deadline?.(this.scopeOf(phase)).milliseconds;
        try {
            await this.tell(phase, () => this.carryOut(phase), { deadlineMs });
        } catch (error) {
            await this.enter(phase, "failed", errorLine(causeOf(error)));
            throw error;
        }
        await this.enter(phase, "finished");
    }

    /** Past the point of return a refusal is a failure like any other. */
    private async carryOut(phase: Phase<HostScope<C>>): Promise<void> {
        try {
            await phase.run(this.scopeOf(phase));
        } catch (error) {
            const { lockstep, away, rollback } = this.sequence;
            const isHarmless = rollback === "always" || (lockstep && away.flat().some((each) => each === phase));
            if (!(error instanceof RefusedError && this.isPastReturn()) || isHarmless) throw error;
            const next = `it stays out of service: fix this, then run \`${this.context.action.goOn}\``;
            throw new Error(this.sequence.lockstep ? error.seen.join("; ") : `${error.seen.join("; ")}; ${next}`);
        }
    }

    private async tell(
        { name, purpose, title, subjects, keepsServing }: Phase<HostScope<C>>,
        work: () => Promise<void>,
        { undone = false, deadlineMs, because }: Telling,
    ): Promise<void> {
        const phase = undone ? UNDO + name : name;
        const { reporter, ports } = this.context;
        const host = this.subject;
        const named = subjects?.() ?? [];
        const downtime = this.acceptedDowntime(
            !keepsServing && (undone || purpose === "change" || this.isPastReturn()),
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
        event("started", title(this.scope));
        try {
            await (this.context.guard?.(work) ?? work());
        } catch (error) {
            event("failed", errorLine(error));
            // The change may have gone through earlier phases again.
            throw error instanceof TurnFailed ? error : new TurnFailed(host, phase, error, because);
        }
        event("finished", "");
    }

    private enter(phase: Phase<HostScope<C>>, state: "started" | "finished" | "failed" | "undone", detail?: string) {
        const entry = { kind: "phase", host: this.key, phase: phase.name, state } as const;
        return this.context.journal.append(detail === undefined ? entry : { ...entry, detail });
    }

    private mark(state: "away" | "back" | "done" | "put-back") {
        return this.context.journal.append({ kind: "host", host: this.key, state });
    }

    private record() {
        return runState(this.context.journal.entries)[this.key];
    }
}

function causeOf(error: unknown): unknown {
    return error instanceof TurnFailed ? error.cause : error;
}

/** Nothing is broken: the host is put back. */
function isReturnable(cause: unknown): cause is RefusedError | InterruptedError {
    return cause instanceof RefusedError || cause instanceof InterruptedError;
}
