import { Duration } from "../../../model/duration";
import { errorLine } from "../../base/errors";
import { isOwnMachine } from "../../base/machineName";
import { StopRequest } from "../../base/stopRequest";
import { untilOrLast } from "../../base/until";
import type { ClusterPorts } from "../../ports/clusterPorts";
import {
    activePause,
    faultText,
    isOfBudget,
    MAX_REASON,
    pauseText,
    type RunFault,
    type Schedule,
    type UnattendedState,
    worseFault,
} from "../../ports/unattended";
import { queryEach } from "../../base/concurrently";
import type { Journal } from "../journal/journal";
import { hostsIn } from "../journal/runState";
import { type Plan, plannedHosts } from "../plan";
import type { Stopped } from "../action";
import type { OwnRuns } from "./ownRuns";

/** How long API errors are retried, in case an API server is restarting. */
const RETRY = Duration.seconds(30);

interface SupervisedRun {
    readonly runId: string;
    readonly plan: Plan;
    readonly journal: Journal;
}

/** Decides whether an unattended run may start its next host, as a watching operator would. */
export class Supervisor {
    /** Shared by the rollback of the previous run and the new run, so that a signal stops both. */
    readonly stop = new StopRequest();
    /** The fault of this or an earlier invocation, if it stops this timer. */
    fault: RunFault | undefined;
    private unpublished: RunFault | undefined;
    private run: (SupervisedRun & { readonly startedAt: string }) | undefined;
    private checked: readonly string[] = [];

    /** @param schedule the timer's name, whether it reboots every host that requires it, and whether it renews certificates */
    constructor(
        private readonly ports: Pick<ClusterPorts, "unattended" | "hosts" | "clock">,
        readonly ownRuns: OwnRuns,
        private readonly schedule: { readonly name: string; readonly reboots: boolean; readonly renews?: true },
        private readonly warn: (line: string) => void,
    ) {
        this.unpublished = ownRuns.pendingFault();
        this.fault = this.stopping(this.unpublished);
    }

    /** Whether this invocation has started a new run. */
    get hasRun(): boolean {
        return this.run !== undefined;
    }

    /** The fault, unless this timer runs in spite of it. */
    stopping(fault: RunFault | undefined): RunFault | undefined {
        return this.schedule.renews && fault && isOfBudget(fault) ? undefined : fault;
    }

    /** Registers a new run. Call it before the run changes anything. */
    start({ runId, plan, journal }: SupervisedRun): void {
        this.ownRuns.add(runId);
        this.run = { runId, plan, journal, startedAt: this.ports.clock.now().toISOString() };
        this.orWarn("old runs were not deleted", () => this.ownRuns.prune(runId));
    }

    /** Records a fault, which stops every later invocation. Only the first reason is kept. */
    fail(runId: string, reason: string): void {
        if (this.fault !== undefined) return;
        const fault = { runId, reason: reason.slice(0, MAX_REASON) };
        this.fault = this.unpublished = fault;
        this.orWarn("the fault was not saved on this machine", () => this.ownRuns.saveFault(fault));
    }

    /** Called between hosts. Returns why no further host may start, if so. */
    async stopReason(): Promise<Stopped | undefined> {
        try {
            await this.checkRebooted();
            const state = await this.reportWithRetries();
            if (this.fault) return { kind: "refused", why: `unattended runs are ${faultText(this.fault)}` };
            const pause = activePause(state, this.ports.clock.now());
            return pause && { kind: "window-closed", why: `unattended runs are ${pauseText(pause)}` };
        } catch (error) {
            return { kind: "refused", why: `could not check \`quorate pause\`: ${errorLine(error)}` };
        }
    }

    /** Publishes that the timer works, which hosts wait, and any new fault. Returns the cluster's state. */
    async report(change: (before: Schedule) => Partial<Schedule> = () => ({})): Promise<UnattendedState> {
        const { name } = this.schedule;
        const seenAt = this.ports.clock.now().toISOString();
        const state = await this.ports.unattended.update((found) => {
            const before = found.schedules[name] ?? { seenAt, waitingSince: {} };
            const after = { ...before, seenAt, waitingSince: this.waitingSince(before), ...change(before) };
            return {
                ...found,
                fault: worseFault(found.fault, this.unpublished),
                schedules: { ...found.schedules, [name]: after },
            };
        });
        if (this.unpublished) this.ownRuns.markPublished(this.unpublished);
        [this.fault, this.unpublished] = [this.stopping(state.fault), undefined];
        return state;
    }

    /**
     * Publishes the outcome of an invocation that was due.
     * @param refusal undefined after a success
     * @returns the run that accounts for the refusal, if any does
     */
    async finish(refusal: string | undefined): Promise<string | undefined> {
        await this.checkRebooted();
        const reason = this.fault?.reason ?? refusal?.slice(0, MAX_REASON);
        const state = await this.report(({ blocked }) => {
            if (reason === undefined) return { blocked: undefined };
            const earlier = this.done().length === 0 ? blocked?.runId : undefined;
            const runId = this.fault ? undefined : (earlier ?? this.run?.runId);
            return { blocked: { since: blocked?.since ?? this.ports.clock.now().toISOString(), reason, runId } };
        }).catch((error: unknown) => this.warn(`the outcome was not recorded in the cluster: ${errorLine(error)}`));
        return this.fault?.runId ?? state?.schedules[this.schedule.name]?.blocked?.runId;
    }

    private async reportWithRetries(): Promise<UnattendedState> {
        const state = await untilOrLast({
            deadline: RETRY,
            clock: this.ports.clock,
            observe: () => this.report().catch(errorLine),
            satisfied: (result) => typeof result !== "string",
        });
        if (typeof state === "string") throw new Error(state);
        return state;
    }

    /**
     * Records a fault if a host still requires a reboot after it was rebooted. Every later invocation would reboot it
     * again.
     */
    private async checkRebooted(): Promise<void> {
        if (!this.schedule.reboots || this.run === undefined) return;
        const { hosts } = this.ports;
        const returned = this.done().filter((host) => !this.checked.includes(host));
        this.checked = this.done();
        const isStillDue = async (host: string) =>
            (await hosts.rebootRequired(host)) === true && !isOwnMachine(await hosts.bootId(host));
        const { answers } = await queryEach(returned, isStillDue);
        const due = returned.find((host) => answers[host]);
        const advice = "check /run/reboot-required and `quorate status`";
        if (due) this.fail(this.run.runId, `${due} still requires a reboot after its maintenance (${advice})`);
    }

    private waitingSince({ waitingSince }: Schedule): Schedule["waitingSince"] {
        if (this.run === undefined) return waitingSince;
        const [{ plan, startedAt }, done] = [this.run, this.done()];
        const left = plannedHosts(plan).filter((host) => !done.includes(host));
        return Object.fromEntries(left.map((host) => [host, waitingSince[host] ?? startedAt]));
    }

    private done(): string[] {
        return hostsIn(this.run?.journal.entries ?? [], ["done"]);
    }

    private orWarn(consequence: string, work: () => void): void {
        try {
            work();
        } catch (error) {
            this.warn(`${consequence}: ${errorLine(error)}`);
        }
    }
}
