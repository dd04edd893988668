import { isDeepStrictEqual } from "node:util";
import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { ageOf, type Clock, readClock, systemClock } from "../base/clock";
import { errorLine, InterruptedError, RefusedError } from "../base/errors";
import { EXIT } from "../base/exitCodes";
import { type Io, isYes } from "../base/io";
import type { Window } from "../base/window";
import { stopsApi } from "../ports/outages";
import { restoreId } from "../ports/recoveryPorts";
import { remediesFor } from "../ports/distributions/distribution";
import { noQuorumAdvice } from "../phases/etcd/preflight";
import { undrainApiServers } from "../phases/etcd/undrainApi";
import type { Context, RecoveryContext } from "../phases/hostScope";
import { dataText } from "../report/dataText";
import type { Action } from "./action";
import type { Plan, Step } from "./plan";
import { isInApiOutage, plannedOutages } from "./plannedOutages";
import { executePlan, type Execution } from "./execution";
import { memoryJournal, openJournalFile } from "./journal/journalFile";
import { journalPath, makeRunFolder, makeRunsFolder, newRunId, runsFolder } from "./journal/runFolder";
import { ClusterLock, type LockRequest } from "./lock/clusterLock";
import { type HostLockRequest, isUnfinished, type LockState, type Operation } from "./lock/hostLock";
import { phaseLines } from "./planLines";
import type { Session, SshCluster } from "./session";

// The entry point of the engine. A job is one command for one cluster: this file plans it, asks for confirmation, takes
// the cluster lock, and executes the plan.

/** One command for one cluster. */
export interface Job<C extends Context> {
    readonly clusterName: string;
    readonly clock: Clock;
    readonly lock: LockRequest;
    /** By default a new one. */
    readonly runId?: string;
    /**
     * The job cannot be undone, or injects a fault. Without a terminal it needs `--yes`; other jobs start unconfirmed
     * then.
     */
    readonly needsConsent?: boolean;
    /** A last check that is only conclusive while the lock is held. */
    checkLocked?(): Promise<void>;
    /** Reads the cluster, and changes nothing. @throws RefusedError with every reason against the run */
    plan(found: LockState, runId: string): Promise<Proposal<C>>;
}

/** What a job would do. */
export interface Proposal<C extends Context> {
    readonly action: Action<C>;
    readonly context: C;
    readonly plan: Plan;
    /** The plan in words. It is always printed: by `--dry-run`, at the prompt, or before an unconfirmed start. */
    readonly text: string;
    /** Printed above the plan, if the plan has steps and the run has not started. */
    readonly heading?: string;
    /** Printed below the plan. */
    readonly notice?: string;
    /** The entries of `disposable` for the losses that a "yes" accepts. */
    readonly disposable?: readonly string[] | undefined;
    /** The plan for `-o json`; by default a {@link PlanSummary}. */
    readonly data?: object;
    /** For an action that takes the host lock. */
    readonly hostLock?: HostLockRequest;
    /** The maintenance window. No host is started outside it. */
    readonly window?: Window | undefined;
    readonly lanes?: Execution["lanes"];
    readonly nodeEvents?: Execution["nodeEvents"];
    /**
     * Set if the steps only prepare for the real plan. It is called after them, and the job is then planned again while
     * it keeps its host lock.
     */
    readonly replan?: () => void;
    /** What a finished run prints: on standard output if it has data, else on standard error. May throw instead. */
    result?(): { readonly text: string; readonly data?: object };
}

/** A plan without a structure of its own, as `-o json` prints it. */
export interface PlanSummary {
    readonly plan: string;
}

/**
 * A plan that is older than this is made again. A rolling run has gates that recheck the cluster. A recovery has none,
 * and lost hosts may return within seconds, with data that it would discard.
 */
const FRESH = { hosts: Duration.seconds(5), other: Duration.seconds(60) };

/**
 * Plans a job, asks for confirmation, takes the cluster lock and runs the plan. Returns the exit status.
 * @throws ConfigError, RefusedError, LockHeldError or InterruptedError when nothing is left half done
 */
export async function run<C extends Context>(job: Job<C>, session: Session): Promise<number> {
    const { io } = session;
    const needsReview = !session.yes && (io.ask !== undefined || job.needsConsent === true);
    const runId = job.runId ?? newRunId(systemClock);
    const lock = new ClusterLock(job.lock, { clusterName: job.clusterName, runId, isNew: true }, session);
    const found = await unlessStopped(() => lock.inspect(), session);
    const plan = () => job.plan(found, runId);
    const planForReview = () => lock.planUnlocked(plan);
    if (session.dryRun) {
        const proposal = await unlessStopped(planForReview, session);
        const code = preview(proposal, session);
        if (proposal.plan.steps.length > 0) await unlessStopped(async () => session.previewMeasurement?.(), session);
        return code;
    }
    if (["lease", "transient"].includes(job.lock.kind)) makeRunsFolder(runsFolder(job.clusterName, io.environment));

    const isOnHosts = job.lock.kind === "hosts";
    const first =
        needsReview || isOnHosts ? await unlessStopped(needsReview ? planForReview : plan, session) : undefined;
    const plannedAt = readClock(job.clock);
    if (needsReview && first?.plan.steps.length)
        await unlessStopped(() => confirm(first.action.noun, proposedText(first, session), io), session);
    const { disposable = [], context } = first ?? {};
    if (context && disposable.length > 0)
        await unlessStopped(async () => session.keepConsent?.(disposable, context.inventory), session);
    const current = async () => {
        await job.checkLocked?.();
        if (first === undefined) return plan();
        const isFresh = ageOf(plannedAt, job.clock) < FRESH[isOnHosts ? "hosts" : "other"].milliseconds;
        return isFresh ? first : job.plan(await lock.inspect(), runId);
    };

    const code = await lock.hold(async () => {
        const proposal = await unlessStopped(current, session).catch(async (error: unknown) => {
            // Ignore a failed release: the Lease records that this run has changed nothing, so the next run can take it
            // over.
            await lock.release(Duration.seconds(0)).catch(() => undefined);
            throw error;
        });
        const isConfirmed = !needsReview || isDeepStrictEqual(first?.plan.steps, proposal.plan.steps);
        if (!needsReview && proposal.plan.steps.length > 0)
            io.stderr.write(`quorate: starting this plan\n${fullText(proposal, session)}\n`);
        // A job with no steps may still have a host lock to take over and release.
        if (isConfirmed && (isOnHosts || proposal.plan.steps.length > 0)) return start(proposal, lock, runId, session);
        await lock.release();
        if (isConfirmed) return preview(proposal, session);
        io.stderr.write("quorate: the cluster has changed since the plan was made; this is the new plan\n");
        return undefined;
    });
    return code ?? run(job, session);
}

/** @returns undefined when the job has to be planned again */
async function start<C extends Context>(
    proposal: Proposal<C>,
    clusterLock: ClusterLock,
    runId: string,
    session: Session,
): Promise<number | undefined> {
    const { action, context, plan, window, lanes, nodeEvents, replan } = proposal;
    const { io, format } = session;
    if (proposal.hostLock !== undefined) await clusterLock.lockHosts(proposal.hostLock);
    const lock = {
        guard: <T>(change: () => Promise<T>) => clusterLock.guard(change),
        release: async () => (replan ? undefined : clusterLock.release()),
    };
    const record = await openRecord(proposal, runId, io);
    const planned = { ...context, action, plan };
    if (record.folder !== undefined && plannedOutages(planned).some(stopsApi))
        clusterLock.expectOutage(record.folder, () => isInApiOutage(planned, record.journal.entries));
    const code = await executePlan({ ...planned, ...record, window, lanes, nodeEvents, lock, runId, session });
    if (code !== EXIT.ok) return code;
    if (replan) return void replan();
    const result = proposal.result?.();
    if (result?.data !== undefined) io.stdout.write(format ? dataText(result.data, format) : `${result.text}\n`);
    else if (result !== undefined) io.stderr.write(`quorate: ${result.text}\n`);
    return code;
}

/** The run's directory and journal. A run that is resumed from the hosts does not depend on this machine's disk. */
async function openRecord<C extends Context>(
    { action, context, plan }: Proposal<C>,
    runId: string,
    io: Io,
): Promise<Pick<Execution, "folder" | "journal">> {
    const cluster = context.inventory.clusterName;
    if (action.journal === undefined) {
        try {
            return { folder: makeRunFolder(runsFolder(cluster, io.environment), runId), journal: memoryJournal() };
        } catch (error) {
            io.stderr.write(`quorate: warning: this run has no run.log: ${errorLine(error)}\n`);
            return { folder: undefined, journal: memoryJournal() };
        }
    }
    const runs = runsFolder(cluster, io.environment);
    const folder = makeRunFolder(runs, runId);
    const journal = openJournalFile(journalPath(runs, runId), systemClock);
    const settings = action.journal.write(context.settings);
    await journal.append({ kind: "run", runId, action: action.name, cluster, plan, settings });
    return { folder, journal };
}

/** Shows the plan. @throws InterruptedError for every answer but yes; RefusedError without a terminal */
export async function confirm(subject: string, text: string, io: Io): Promise<void> {
    if (io.ask === undefined) {
        io.stderr.write(`${text}\n`);
        const next = "nothing was changed; review the plan above, then run the same command with --yes";
        throw new RefusedError(subject, ["it needs confirmation, and there is no terminal"], next);
    }
    if (isYes(await io.ask(`${text}\nContinue? Only "yes" is accepted: `))) return;
    throw new InterruptedError("the plan was not confirmed; nothing was changed");
}

/** Runs read-only work, and abandons it at the first signal. @throws InterruptedError */
function unlessStopped<T>(work: () => Promise<T>, { io, stop }: Session): Promise<T> {
    return new Promise((resolve, reject) => {
        const interrupt = () => {
            stop.request("a signal");
            reject(new InterruptedError("a signal came before anything was changed"));
        };
        if (stop.reason !== undefined) return interrupt();
        io.onInterrupt?.(interrupt);
        work().then(resolve, reject);
    });
}

function fullText<C extends Context>({ text, notice, plan, action }: Proposal<C>, { verbose }: Session): string {
    return [text, ...(notice ? [notice] : []), ...(verbose ? phaseLines(plan.steps, action.sequences) : [])].join("\n");
}

function proposedText<C extends Context>(proposal: Proposal<C>, session: Session): string {
    const { heading, plan } = proposal;
    return [...(heading && plan.steps.length > 0 ? [heading] : []), fullText(proposal, session)].join("\n");
}

function preview<C extends Context>(proposal: Proposal<C>, session: Session): number {
    const { io, format } = session;
    const [text, data] = [proposedText(proposal, session), proposal.data];
    io.stdout.write(format ? dataText(data ?? ({ plan: text } satisfies PlanSummary), format) : `${text}\n`);
    return EXIT.ok;
}

/**
 * The proposal of a {@link hostJob}. By default, its host lock is written to every reachable etcd host, and replaces a
 * lock of the same command.
 */
export type HostProposal<Settings> = Omit<Proposal<RecoveryContext<Settings>>, "context" | "plan" | "hostLock"> & {
    readonly settings: Settings;
    readonly steps: readonly Step[];
    readonly hostLock?: Partial<HostLockRequest>;
};

/** A job that needs only SSH, takes the host lock, and reads its progress from the hosts. */
export function hostJob<Settings>(
    { inventory, recovery: ports }: SshCluster,
    { needsConsent = false, ...operation }: Operation & Pick<Job<Context>, "needsConsent">,
    propose: (found: LockState) => Promise<HostProposal<Settings>>,
): Job<RecoveryContext<Settings>> {
    return {
        clusterName: inventory.clusterName,
        clock: ports.clock,
        lock: { kind: "hosts", ports, operation },
        needsConsent,
        async plan(found) {
            const { action, settings, steps, hostLock, ...proposal } = await propose(found);
            const hosts = hostLock?.hosts ?? reachableMajority(operation.command, inventory, found);
            const lock = { command: operation.command, id: restoreId(ports.clock.now()), ...hostLock, hosts };
            return {
                ...proposal,
                action: { ...action, sequences: { ...action.sequences, "clean-up": CLEAN_UP } },
                context: { inventory, ports, settings },
                plan: { steps: [...cleanUpSteps(found), ...steps] },
                hostLock: lock,
            };
        },
    };
}

const CLEAN_UP = { lockstep: true, away: [], change: undrainApiServers, back: [] } as const;

/**
 * A first step that returns API servers to rotation, if the lock is taken over from a command that may have drained
 * them, such as a defragmentation. Releasing the lock would erase the record of that drain.
 */
function cleanUpSteps({ replaced, storedState }: LockState): Step[] {
    const isNeeded =
        replaced.some((lock) => !isUnfinished(lock)) || [...storedState.values()].some((each) => each.isDrained);
    return isNeeded ? [{ sequence: "clean-up", hosts: [...storedState.keys()], mode: "finish" }] : [];
}

/**
 * The hosts to lock, which must be a majority: any two majorities share a host, on which the second command fails to
 * get the lock.
 */
function reachableMajority(
    subject: string,
    inventory: ClusterInventory,
    { storedState, failures }: LockState,
): string[] {
    const members = inventory.etcd.members.map(({ host }) => host);
    const reachable = members.filter((host) => storedState.has(host));
    if (reachable.length * 2 > members.length) return reachable;
    const next = `nothing was changed; most etcd hosts must be reachable over SSH: ${noQuorumAdvice(remediesFor(inventory))}`;
    throw new RefusedError(subject, [...failures.values()].map(errorLine), next);
}
