import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import { ageOf, type ClockReading } from "../base/clockReading";
import { errorLine } from "../base/errorLine";
import { InterruptedError } from "../base/interruptedError";
import type { Journal } from "./journal/journal";
import type { Phase } from "../base/phase";
import { RefusedError } from "../base/refusedError";
import { runState } from "./journal/runState";
import type { RunReporter } from "../base/runReporter";
import { interruptibleClock, type StopRequest } from "../base/stopRequest";
import type { Action } from "./action";
import { sequenceFor, type Sequence, type Sequences } from "./sequence";
import { openNotes } from "./journal/hostNotes";
import { OwnerTurns } from "../cluster/ownerTurns";
import type { ClusterPorts } from "../cluster/clusterPorts";
import { STILL_TRUE, type HostScope, type TakeOutSettings } from "../phases/hostScope";

/** What the turns of all hosts share. */
export interface TurnContext {
    readonly runId: string;
    readonly inventory: ClusterInventory;
    readonly settings: TakeOutSettings;
    /** Fenced by the run's lock. */
    readonly ports: ClusterPorts;
    readonly journal: Journal;
    readonly reporter: RunReporter;
    readonly stop: StopRequest;
    readonly action: Action;
    /** The action's, with the operator's hooks among them. */
    readonly sequences: Sequences;
}

export type TurnResult =
    { readonly kind: "done" } | { readonly kind: "put-back"; readonly because: RefusedError | InterruptedError };

/** A host is stuck in the middle of its turn: the run must stop. */
export class TurnFailed extends Error {
    constructor(
        readonly host: string,
        readonly phase: string,
        override readonly cause: unknown,
        /** Why the host was to be put back, when that is what failed. */
        because?: Error,
    ) {
        const why = because === undefined ? "" : `; it was to be put back, because ${errorLine(because)}`;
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

/** One host's way through its phases, from wherever the journal says that it stands. */
export class HostTurn {
    private isReturnPossible = false;
    private isOut = false;
    /** When the last gate has looked. */
    private gated: ClockReading | undefined;
    private readonly scope: HostScope;
    private readonly sequence: Sequence;

    constructor(
        private readonly context: TurnContext,
        host: InventoryHost,
        together: readonly string[],
        /** Shared by hosts that go together. */
        owners = new OwnerTurns(),
    ) {
        const { runId, action, inventory, settings, ports, journal, reporter, stop, sequences } = context;
        this.sequence = sequenceFor(sequences, host.role);
        this.scope = {
            host,
            together,
            owners,
            inventory,
            runId,
            action,
            settings,
            ports: { ...ports, clock: interruptibleClock(ports.clock, stop, () => this.isReturnPossible) },
            notes: openNotes(journal, host.name),
            progress: {
                report: (line) => reporter.observed(host.name, line),
                warn: (line) => reporter.warn(`${host.name}: ${line}`),
            },
            confirmOut: () => this.confirmOut(),
            passedGate: (asked) => void (this.gated = asked),
        };
    }

    /**
     * Carries the host through its sequence. A refusal, or a stop that was asked for before the change, puts the host back as it was.
     * @throws TurnFailed with the host as it is
     */
    async run(): Promise<TurnResult> {
        if (this.isPastReturn()) await this.takeOutAgain();
        else {
            try {
                await this.takeOut();
            } catch (error) {
                const because = causeOf(error);
                if (!isReturnable(because)) throw error;
                await this.putBack(because);
                return { kind: "put-back", because };
            }
            await this.mark("back");
        }
        await this.runPhase(this.sequence.change);
        for (const together of this.sequence.back) await this.runTogether(together);
        await this.mark("done");
        return { kind: "done" };
    }

    /** Whether the change may have been begun: then the host can only be finished. */
    isPastReturn(): boolean {
        return this.record()?.stage === "back";
    }

    /**
     * Undoes what was begun, the last first.
     * @param because why
     * @throws TurnFailed when something cannot be undone
     */
    async putBack(because?: Error): Promise<void> {
        const begun = this.record()?.begun ?? [];
        for (const phase of this.sequence.away.flat().toReversed()) {
            if (!begun.includes(phase.name)) continue;
            const undo = () => phase.undo?.(this.scope);
            if (phase.undo) await this.tell(phase, undo, { undone: true, because });
            await this.enter(phase, "undone");
        }
        await this.mark("put-back");
    }

    private async takeOut(): Promise<void> {
        this.context.stop.check();
        await this.mark("away");
        this.isReturnPossible = true;
        try {
            for (const together of this.sequence.away) {
                this.context.stop.check();
                await this.runTogether(together);
            }
            this.context.stop.check();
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
        return (await this.sequence.change.pending?.(this.scope)) ?? true;
    }

    /** A failure counts once all have come to their end; one after which the host can be put back counts least. */
    private async runTogether(phases: readonly Phase<HostScope>[]): Promise<void> {
        const results = await Promise.allSettled(phases.map((phase) => this.runPhase(phase)));
        const failures = results.flatMap((result) => (result.status === "rejected" ? [result.reason as unknown] : []));
        if (failures.length > 0) throw failures.find((failure) => !isReturnable(causeOf(failure))) ?? failures[0];
    }

    private async runPhase(phase: Phase<HostScope>): Promise<void> {
        if (phase.shouldRun && !phase.shouldRun(this.scope)) return;
        await this.enter(phase, "started");
        const deadlineMs = phase.deadline?.(this.scope).milliseconds;
        try {
            await this.tell(phase, () => this.carryOut(phase), { deadlineMs });
        } catch (error) {
            await this.enter(phase, "failed", errorLine(causeOf(error)));
            throw error;
        }
        await this.enter(phase, "finished");
    }

    /** Past the point of return a refusal is a failure like any other. */
    private async carryOut(phase: Phase<HostScope>): Promise<void> {
        try {
            await phase.run(this.scope);
        } catch (error) {
            if (!(error instanceof RefusedError && this.isPastReturn())) throw error;
            const { host, action } = this.scope;
            throw new Error(`${error.seen.join("; ")}; ${host.name} stays out: mend this, then run \`${action.goOn}\``);
        }
    }

    private async tell(
        { name, purpose, title }: Phase<HostScope>,
        work: () => Promise<void> | undefined,
        { undone = false, deadlineMs, because }: Telling,
    ): Promise<void> {
        const phase = undone ? `undo-${name}` : name;
        const { reporter, ports } = this.context;
        const host = this.scope.host.name;
        const event = (state: "started" | "finished" | "failed", detail: string) =>
            reporter.event({
                time: ports.clock.now().toISOString(),
                host,
                phase,
                purpose,
                state,
                detail,
                ...(deadlineMs === undefined ? {} : { deadlineMs }),
            });
        event("started", title(this.scope));
        try {
            await work();
        } catch (error) {
            event("failed", errorLine(error));
            // The change may have gone through earlier phases again.
            throw error instanceof TurnFailed ? error : new TurnFailed(host, phase, error, because);
        }
        event("finished", "");
    }

    private enter(phase: Phase<HostScope>, state: "started" | "finished" | "failed" | "undone", detail?: string) {
        const entry = { kind: "phase", host: this.scope.host.name, phase: phase.name, state } as const;
        return this.context.journal.append(detail === undefined ? entry : { ...entry, detail });
    }

    private mark(state: "away" | "back" | "done" | "put-back") {
        return this.context.journal.append({ kind: "host", host: this.scope.host.name, state });
    }

    private record() {
        return runState(this.context.journal.entries)[this.scope.host.name];
    }
}

function causeOf(error: unknown): unknown {
    return error instanceof TurnFailed ? error.cause : error;
}

/** Nothing is broken: the host is put back. */
function isReturnable(cause: unknown): cause is RefusedError | InterruptedError {
    return cause instanceof RefusedError || cause instanceof InterruptedError;
}
