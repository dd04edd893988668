import { createHash } from "node:crypto";
import { errorLine, LockHeldError, RefusedError } from "../base/errors";
import { EXIT, exitCodeOf } from "../base/exitCodes";
import type { Io } from "../base/io";
import { shortList } from "../base/shortList";
import { isOpen, parseWindow } from "../base/window";
import type { ClusterPorts } from "../ports/clusterPorts";
import { parseHolder } from "../ports/runStore";
import { outagesOf } from "../ports/outages";
import { activePause, faultAdvice, faultText, pauseText } from "../ports/unattended";
import { readDrains, withoutDrained } from "../rolling/drained";
import { rollBackRun } from "../engine/execution";
import { runsFolder } from "../engine/journal/runFolder";
import { type Tolerance, withoutDeclared } from "../rolling/outOfService";
import type { MaintenanceCluster } from "../engine/session";
import { affordableHosts } from "../rolling/affordableHosts";
import type { UnattendedRequest } from "../rolling/unattendedOrder";
import { OwnRuns } from "../engine/unattended/ownRuns";
import { Supervisor } from "../engine/unattended/supervisor";
import { workOnRun } from "./commands/runResume";
import { resolveHosts } from "./hostSelection";
import { REFUSES } from "./matchClusterFile";
import type { RunOptions } from "./options/runOptions";
import { withCluster } from "./session";

// `--unattended`: one invocation of a command by a timer. It first rolls back an earlier run whose process has died,
// and then starts a new run if one is due.

interface Options extends RunOptions, UnattendedRequest, Tolerance {
    readonly host: readonly string[];
    readonly role?: readonly string[];
    readonly window?: string | undefined;
}

/** A command that has `--unattended`. */
interface RollingCommand<O> {
    readonly name: string;
    /** Whether it reboots every host that requires it. */
    readonly reboots: boolean;
    readonly renews?: true;
    run(cluster: MaintenanceCluster, options: O, io: Io): Promise<number>;
}

/** Runs the command, with `--unattended` as one invocation of a timer. Returns the exit status. */
export function runRolling<O extends Options>(command: RollingCommand<O>, options: O, io: Io): Promise<number> {
    const start = (added: Partial<Options>) =>
        withCluster(options, io, (cluster) => command.run(cluster, { ...options, ...added }, io));
    if (!options.unattended) return start({});
    const name = scheduleName(command.name, options);
    // Open the cluster even if its cluster file no longer matches. That prevents a new run, but not the rollback of the
    // previous one.
    return withCluster(
        options,
        io,
        (cluster) => new Invocation(cluster, { ...command, name }, options, io, start).run(),
        REFUSES.none,
    );
}

/** Timers that select different hosts need different names. The name is part of an annotation's key, which has no room for a selector. */
export function scheduleName(
    command: string,
    { role = [], pool = [], selector }: Pick<Options, "role" | "pool" | "selector">,
): string {
    const digest = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 6);
    const labels = selector === undefined ? [] : [`l-${digest(selector)}`];
    return [command, ...role, ...pool, ...labels].join(".").replace(/[^\w.-]/g, "-");
}

class Invocation {
    private readonly ports: ClusterPorts;
    private readonly supervisor: Supervisor;

    constructor(
        private readonly cluster: MaintenanceCluster,
        private readonly schedule: Omit<RollingCommand<Options>, "run">,
        private readonly options: Options,
        private readonly io: Io,
        private readonly start: (added: Partial<Options>) => Promise<number>,
    ) {
        const warn = (line: string) => this.log(`warning: ${line}`);
        const ownRuns = new OwnRuns(runsFolder(cluster.inventory.clusterName, io.environment));
        this.ports = cluster.ports(undefined, warn);
        this.supervisor = new Supervisor(this.ports, ownRuns, schedule, warn);
    }

    async run(): Promise<number> {
        if (this.options.dryRun) return this.preview();
        const earlier = this.supervisor.fault;
        try {
            await this.rollBackDeadRun().catch((error: unknown) => {
                // Another timer's run holds the lock. That is an error only if this invocation is due.
                if (!(error instanceof LockHeldError)) throw error;
                this.log(`the cluster is under maintenance by ${error.holder}`);
            });
            const code = await this.startIfDue();
            if (code === undefined) return EXIT.ok;
            const isSuccess = code === EXIT.ok || code === EXIT.outsideWindow;
            await this.finish(isSuccess ? undefined : (this.options.notifier?.text ?? ""));
            this.announceFault();
            if (!isSuccess) return code;
            return this.supervisor.fault ? EXIT.unhealthy : EXIT.ok;
        } catch (error) {
            await this.finish(error instanceof Error ? error.message : String(error));
            if (earlier === undefined && exitCodeOf(error) === EXIT.failed) this.announceFault();
            throw error;
        }
    }

    /** The dry run. It shows the plan even outside the maintenance window, and writes nothing. */
    private async preview(): Promise<number> {
        const state = await this.ports.unattended.read();
        const pause = activePause(state, this.ports.clock.now());
        if (this.isOutsideWindow()) this.log(`warning: the window ${this.options.window} is closed`);
        if (pause) this.log(`warning: unattended runs are ${pauseText(pause)}`);
        this.refuseFault(state.fault);
        return this.startAffordable({ waitingSince: state.schedules[this.schedule.name]?.waitingSince });
    }

    /**
     * Rolls back an earlier unattended run whose process has died. The lock refuses this while that process is alive.
     */
    private async rollBackDeadRun(): Promise<void> {
        const { cluster, options, supervisor, io } = this;
        const runId = await this.ownRunWithLock();
        if (runId === undefined) return;
        // A prober that cannot start must not keep a host out of service.
        const abort = { ...options, run: runId, probe: false, supervisor };
        await workOnRun(withoutDeclared(cluster, options), abort, io, async (execution) => {
            if (!supervisor.ownRuns.isUnfinished(runId)) {
                // Nothing to roll back: the run had already stopped, before its process died or while this one waited
                // for the lock.
                execution.journal.close();
                if (execution.journal.entries.at(-1)?.kind === "end") await execution.lock.release();
                return EXIT.ok;
            }
            this.announce(`the process of run ${runId} has died, so the run is rolled back`);
            const code = await rollBackRun({
                ...execution,
                session: { ...execution.session, whyUnmeasured: "a rollback" },
            });
            if (options.notifier) options.notifier.hasNews = true;
            return code;
        });
    }

    /**
     * The unattended run from this machine that still holds the lock, if any. After `quorate unlock` there is none,
     * because the operator has taken over. If the API is down, that may be the run's own outage.
     */
    private ownRunWithLock(): Promise<string | undefined> {
        const { ownRuns } = this.supervisor;
        const own = ownRuns.list();
        return this.ports.lease.read().then(
            (lease) => {
                const holders = [lease?.holder, lease?.lender].map((holder) => parseHolder(holder ?? "")?.runId);
                return own.find((id) => holders.includes(id) && (ownRuns.isUnfinished(id) || ownRuns.hasStopped(id)));
            },
            () => own.slice(0, 1).find((id) => ownRuns.isUnfinished(id)),
        );
    }

    /** @returns undefined outside the window and during a pause */
    private async startIfDue(): Promise<number | undefined> {
        const { supervisor, ports } = this;
        if (this.isOutsideWindow()) {
            await supervisor.report().catch((error: unknown) => this.log(`warning: ${errorLine(error)}`));
            return this.log(`the window ${this.options.window} is closed`);
        }
        const state = await supervisor.report();
        const pause = activePause(state, ports.clock.now());
        if (pause) return this.log(`unattended runs are ${pauseText(pause)}`);
        this.refuseFault(state.fault);
        const waitingSince = state.schedules[this.schedule.name]?.waitingSince;
        return this.startAffordable({ yes: true, supervisor, waitingSince });
    }

    /**
     * Starts the run with the hosts that can be maintained now. Including the peers of a host that is out of service
     * would get the whole plan refused, so they are planned only when no other host is due.
     */
    private async startAffordable(added: Partial<Options>): Promise<number> {
        const { cluster, options } = this;
        const { inventory } = withoutDeclared(withoutDrained(cluster, await readDrains(cluster)), options);
        const { host: named } = await resolveHosts(options, cluster);
        const selected = named.length > 0 ? named : inventory.hosts.map(({ name }) => name);
        const hasNoPeer = (name: string) =>
            outagesOf(inventory, name).length > outagesOf(cluster.inventory, name).length;
        const host = affordableHosts(inventory, selected, hasNoPeer);
        if (host === undefined) return this.start(added);
        this.log(
            `${shortList(selected.filter((name) => !host.includes(name)))}: deferred while a host with the same duty is out of service`,
        );
        const code = await this.start({ ...added, host });
        return options.dryRun || this.supervisor.hasRun ? code : this.start(added);
    }

    private isOutsideWindow(): boolean {
        const { window } = this.options;
        return window !== undefined && !isOpen(parseWindow(window), this.ports.clock.now());
    }

    private refuseFault(found = this.supervisor.fault): void {
        const fault = this.supervisor.stopping(found);
        if (fault)
            throw new RefusedError(this.schedule.name, [`unattended runs are ${faultText(fault)}`], faultAdvice(fault));
    }

    private async finish(refusal: string | undefined): Promise<void> {
        const cause = await this.supervisor.finish(refusal);
        if (this.options.notifier) this.options.notifier.cause = cause;
    }

    private announceFault(): void {
        const { fault } = this.supervisor;
        if (fault) this.announce(`unattended runs are ${faultText(fault)}; ${faultAdvice(fault)}`);
    }

    private announce(line: string): void {
        this.log(line);
        this.options.notifier?.add(line);
    }

    private log(line: string): undefined {
        this.io.stderr.write(`quorate: ${line}\n`);
    }
}
