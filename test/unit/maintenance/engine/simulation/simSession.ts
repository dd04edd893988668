import { guardedPorts } from "../../../../../maintenance/rolling/guardedPorts";
import { gatherDisruptionFacts } from "../../../../../maintenance/checks/facts/disruption/gatherDisruptionFacts";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import { checkedReboot } from "../../../../fakes/checkedPlans";
import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import { baselineOf } from "../../../../../maintenance/ports/runBaseline";
import type { Action, PlanRun, RunOutcome } from "../../../../../maintenance/engine/action";
import type { RunPlan } from "../../../../../maintenance/engine/plan";
import { isInApiOutage } from "../../../../../maintenance/engine/plannedOutages";
import { abortRun, runPlan } from "../../../../../maintenance/engine/runPlan";
import type { DisruptionSettings } from "../../../../../maintenance/phases/hostScope";
import type { Journal, JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { mirroredJournal } from "../../../../../maintenance/engine/journal/mirroredJournal";
import { RunLock } from "../../../../../maintenance/engine/lock/runLock";
import { StopRequest } from "../../../../../maintenance/base/stopRequest";
import { Duration } from "../../../../../model/duration";
import type { Random } from "./random";
import { simPorts } from "./simPorts";
import type { World } from "./world";
import { withBatchFacts } from "../../../../../maintenance/checks/facts/disruption/gatherBatchFacts";

/** The simulated quorate process was killed. */
export class Killed extends Error {}

export const RUN_ID = "run-1";

export const SETTINGS: DisruptionSettings = {
    policy: "block",
    takeAddressBack: false,
    surge: false,
    sigtermDelay: Duration.seconds(5),
    deadlines: {
        sessions: Duration.seconds(10),
        drain: Duration.seconds(120),
        volumes: Duration.seconds(10),
        boot: Duration.seconds(60),
        ready: Duration.seconds(60),
    },
};

/** When to kill a simulated quorate process. */
export interface FaultPlan {
    /** Killed before (or after) its journal entry with this index reaches the disk, counted from 0. */
    readonly killedAt?: { readonly entry: number; readonly written: boolean };
    /** Killed right after it writes a matching journal entry. */
    readonly killedAfter?: (entry: JournalEntry) => boolean;
    /** Killed right after its change with this index, counted from 0. */
    readonly killedAfterChange?: number;
    /** Called after each entry. */
    readonly onEntry?: (entry: JournalEntry, count: number, stop: StopRequest) => void;
}

/** One simulated quorate process. */
export interface Session {
    readonly ports: ClusterPorts;
    readonly lock: RunLock;
    run(plan: RunPlan): Promise<RunOutcome>;
    abort(plan: RunPlan): ReturnType<typeof abortRun>;
}

/** Starts a simulated quorate process, which continues the journal of an earlier one. */
export async function openSession(
    world: World,
    random: Random,
    entries: JournalEntry[],
    options: {
        readonly pid: number;
        /** Needed for a run that stops the API. */
        readonly plan?: RunPlan;
        readonly faultPlan?: FaultPlan;
        readonly action?: Action;
        readonly settings?: DisruptionSettings;
    },
): Promise<Session> {
    const { action = REBOOT, settings = SETTINGS, plan = { steps: [] } } = options;
    let isDead = false;
    const alive = () => {
        if (isDead) throw new Killed();
    };
    const ports = simPorts(world, random, alive);
    const stop = new StopRequest();
    const lock = await RunLock.acquire({
        store: ports.lease,
        clock: ports.clock,
        holder: { user: "ann", machine: "bastion", pid: options.pid, runId: RUN_ID },
        isAlive: () => false,
        hasEnded: () => false,
        isInOutage: () => isInApiOutage({ inventory: world.inventory, ports, settings, action, plan }, entries),
    });
    const { killedAt, killedAfter, killedAfterChange, onEntry } = options.faultPlan ?? {};
    let count = 0;
    const journal: Journal = {
        entries,
        append(entry) {
            alive();
            const isLast = killedAt?.entry === count++;
            if (isLast && !killedAt.written) isDead = true;
            alive();
            const stamped = { time: "", ...entry } as JournalEntry;
            entries.push(stamped);
            onEntry?.(stamped, count, stop);
            if (isLast || killedAfter?.(stamped) === true) isDead = true;
            alive();
            return Promise.resolve();
        },
    };
    let changes = 0;
    const guarded = guardedPorts(ports, (change) =>
        lock.guard(() => {
            const result = change();
            if (killedAfterChange === changes++) isDead = true;
            return result;
        }),
    );
    // Without a baseline, a run refuses every pinned pod.
    const baseline = [...world.pods.values()].some(({ pinnedTo }) => pinnedTo) && { baseline: baselineOf([]) };
    const run = (plan: RunPlan): PlanRun => ({
        runId: RUN_ID,
        inventory: world.inventory,
        settings: { ...baseline, ...settings, surge: world.surge },
        ports: guarded,
        journal: mirroredJournal(journal, guarded.mirror, { runId: RUN_ID }),
        reporter: SILENT,
        stop,
        action,
        sequences: action.sequences,
        plan,
        window: undefined,
    });
    return { ports: guarded, lock, run: (plan) => runPlan(run(plan)), abort: (plan) => abortRun(run(plan)) };
}

/** Plans a run over all hosts. @throws Error if the plan is refused */
export async function planAll(world: World, random: Random, maxParallelWorkers: number): Promise<RunPlan> {
    const ports = simPorts(world, random, () => undefined);
    const nodes = world.inventory.hosts.filter(({ role }) => role !== "load-balancer").map(({ name }) => name);
    const gathered = await gatherDisruptionFacts(world.inventory, ports, {
        drained: nodes,
        rebootRequiredOf: [],
        inProgress: [],
        beforePlan: { report: () => undefined },
    });
    const facts = world.surge ? await withBatchFacts(gathered, ports, { maxParallelWorkers, surge: true }) : gathered;
    const planned = checkedReboot(facts, {
        selection: { hosts: [], roles: [], onlyRequired: false },
        maxParallelWorkers,
        policy: "block",
        surge: world.surge,
        runId: RUN_ID,
    });
    if (planned.kind === "refused") throw new Error(planned.blockers.join("; "));
    return planned.plan;
}

const SILENT = {
    event: () => undefined,
    observed: () => undefined,
    hostEnded: () => undefined,
    line: () => undefined,
    warn: () => undefined,
};
