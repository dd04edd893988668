import { ConfigError } from "../../model/configError";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import { drainOf, type DrainRecord } from "../cluster/drains";
import { refuseMissingHook } from "../endpoints/hook/refuseMissingHook";
import { systemClock } from "../base/clock";
import type { Io } from "../base/io";
import { runLocally } from "../base/localCommand";
import { LockHeldError } from "../base/lockErrors";
import { RefusedError } from "../base/refusedError";
import { shortList } from "../base/shortList";
import { windowOfRun } from "../base/window";
import { onlyOwner } from "../cluster/address";
import type { ClusterPorts } from "../cluster/clusterPorts";
import { healthWarnings } from "../cluster/health";
import type { Report } from "../cluster/report";
import { gatherReachable } from "../facts/takeOut/gatherReachable";
import type { TakeOutFacts } from "../facts/takeOut/takeOutFacts";
import { sharedHosts, upAtWork } from "../facts/upAtWork";
import type { Context, RollingContext } from "../phases/hostScope";
import { laneQuestions } from "../probe/observe/laneQuestions";
import { observeLanes } from "../probe/observe/observer";
import type { Action, Guard } from "./action";
import { refuseCausedFaults } from "./causedFaults";
import { acceptedOutages } from "./downtime";
import { readDrains, refuseChangedDrains, refuseWhileDrained, withoutDrained } from "./drained";
import type { Execution } from "./execution";
import { fencedPorts } from "./fencedPorts";
import { checkGates, refuseUnknownGates } from "./gates";
import { withHooks } from "./hooks";
import { mirroredJournal } from "./journal/mirroredJournal";
import { leaseRequest } from "./lock/clusterLock";
import {
    type DownWorker,
    downWorkers,
    skipAdvice,
    skipWarnings,
    type Tolerance,
    withoutDeclared,
    withoutWorkers,
} from "./outOfService";
import { type Plan, type Planned, type PlanStep, subjectOf, withLast } from "./plan";
import { planNotice } from "./planNotice";
import { type ActionWords, planHeading, planText } from "./planText";
import type { Job, Proposal } from "./run";
import type { PlanRun } from "./runPlan";
import type { MaintenanceCluster } from "./session";
import { readSettings, type RunSettings, writeSettings } from "./settings";
import { settleAfter } from "./settle";
import { longestWaitingFirst, type UnattendedRequest } from "./unattended/order";

/** What `quorate resume` continues. */
export const RESUME = "quorate resume";

/** An action that takes hosts out of service one batch at a time, under the Lease, and is resumed from its journal. */
export interface RollingAction extends Action {
    readonly journal: NonNullable<Action["journal"]> & { read(stored: unknown): RunSettings };
    readonly words: ActionWords;
    /** Whether its own hosts may be drained ones. Other actions skip those. */
    readonly takesDrainedHosts?: true;
}

/** Adds what all rolling actions share. */
export function rollingAction(
    action: Omit<RollingAction, "goOn" | "journal"> & Partial<Pick<RollingAction, "journal">>,
): RollingAction {
    return {
        goOn: RESUME,
        journal: { write: writeSettings, read: readSettings },
        equip: equipRolling,
        verify: settleAfter,
        hostDelay: ({ settings }: { readonly settings: RunSettings }) => settings.hostDelay,
        summary(outcome) {
            const { finished, left } = action.words;
            if (outcome.kind !== "finished") {
                const hosts = shortList([...new Set(outcome.left.map(subjectOf))]);
                return `${outcome.why}; nothing is left half done; ${hosts && `${left}: ${hosts}; `}\`${RESUME}\` continues`;
            }
            const skipped = outcome.skipped.length === 0 ? "" : `; skipped: ${outcome.skipped.join(", ")}`;
            const unhealthy = `; the cluster is not healthy afterwards: ${outcome.unwell}; see \`quorate status\``;
            return `${finished}${skipped}${outcome.unwell && unhealthy}`;
        },
        ...action,
    };
}

/** Fences the changes, hooks included, and mirrors the journal into the cluster. */
export function equipRolling(run: PlanRun, guard: Guard): PlanRun {
    const { hookBefore: before, hookAfter: after }: RunSettings = run.settings;
    const ports = fencedPorts(run.ports, guard);
    const runHook = runLocally((line) => run.reporter.line(line));
    return {
        ...run,
        ports,
        sequences: withHooks(run.sequences, { before, after }, (...hook) => guard(() => runHook(...hook))),
        journal: mirroredJournal(run.journal, ports.mirror, { runId: run.runId, startedAt: new Date().toISOString() }),
    };
}

/** What new and resumed rolling runs need of the cluster. @throws RefusedError when this machine lacks the load balancer hook */
export function openRolling(whole: MaintenanceCluster, subject: string, settings: RunSettings, { stderr }: Io) {
    const cluster = withoutWorkers(whole, settings.outOfService);
    const { inventory } = cluster;
    const warn = (line: string) => void stderr.write(`quorate: warning: ${line}\n`);
    const ports = cluster.ports(settings.route, warn);
    refuseMissingHook(subject, inventory);
    const lanes = lanesOf(cluster);
    const context: RollingContext = { inventory, ports, settings };
    const window = settings.window === undefined ? undefined : windowOfRun(settings.window, warn);
    return { context, lanes, nodeEvents: cluster.nodeEvents?.(), window, lock: leaseRequest("lease", context), warn };
}

function lanesOf(cluster: MaintenanceCluster): Execution["lanes"] {
    return (write) => observeLanes(laneQuestions(cluster.inventory, cluster.laneSources()), systemClock, write);
}

/** A job under the Lease that has no journal: after an interruption, the operator runs its command again. */
export function transientJob<C extends Context>(
    cluster: MaintenanceCluster,
    command: string,
    { stderr }: Io,
    propose: (ports: ClusterPorts, report: Report) => Promise<Proposal<C>>,
): Job<C> {
    const { inventory } = cluster;
    const ports = cluster.ports(undefined, (line) => void stderr.write(`quorate: warning: ${line}\n`));
    refuseMissingHook(command, inventory);
    return {
        clusterName: inventory.clusterName,
        clock: ports.clock,
        lock: leaseRequest("transient", { inventory, ports }),
        checkLocked: () => refuseDuringUp({ inventory, ports }),
        async plan() {
            const proposal = await propose(ports, (line) => stderr.write(`quorate: waiting: ${line}\n`));
            refuseWhileDrained(proposal.action.noun, proposal.plan, inventory);
            return { ...proposal, lanes: lanesOf(cluster), nodeEvents: cluster.nodeEvents?.() };
        },
    };
}

/** A new rolling run, before it is planned. */
interface NewRun {
    readonly action: RollingAction;
    readonly settings: RunSettings;
    /** `host` has those that the operator has named. */
    readonly request: Tolerance &
        UnattendedRequest &
        Pick<RunSettings, "hostDelay"> & {
            readonly host: readonly string[];
            readonly acceptFaults?: readonly string[];
            readonly ignoreGate?: readonly string[];
        };
    /** Whether the run is meant to change this worker. Any other that is already down is skipped with a warning. */
    needs(worker: DownWorker, ports: ClusterPorts): boolean | Promise<boolean>;
}

/** Plans for the hosts in service. Also returns the baseline of its facts, and the nodes whose pod network the run checks. */
type Planner<Result> = (
    context: RollingContext,
    runId: string,
    report: Report,
) => Promise<
    Result &
        Pick<RunSettings, "baseline"> & {
            readonly probed?: readonly string[];
            /** Only of an action that drains nodes. */
            readonly drainFacts?: TakeOutFacts;
        }
>;

/** A plan of any shape, with its text and the settings that it has completed. */
interface Described {
    readonly kind: "plan";
    readonly plan: Plan;
    readonly warnings: readonly string[];
    readonly text: string;
    readonly settings: RunSettings;
}

/** A new rolling run whose steps are named by role. @throws ConfigError for an unknown host */
export function rollingJob(
    cluster: MaintenanceCluster,
    wanted: NewRun,
    io: Io,
    makePlan: Planner<Planned>,
): Job<RollingContext> {
    return leaseJob(cluster, wanted, io, async (context, runId, report) => {
        const planned = await makePlan(context, runId, report);
        if (planned.kind === "refused") return planned;
        const out = (context.inventory.outOfService ?? []).map((host) => ({ host, why: "out of service" }));
        const plan = {
            ...longestWaitingFirst(planned.plan, wanted.request),
            skipped: [...planned.plan.skipped, ...out],
        };
        return { ...planned, plan, text: planText(plan, wanted.action, context.inventory), settings: wanted.settings };
    });
}

/** A new rolling run. @throws ConfigError for an unknown host */
export function leaseJob(
    whole: MaintenanceCluster,
    { action, settings, request, needs }: NewRun,
    io: Io,
    makePlan: Planner<Described | Extract<Planned, { kind: "refused" }>>,
): Job<RollingContext> {
    const declared = withoutDeclared(whole, request);
    refuseUnknownHosts(request.host, declared.inventory);
    const { lock, warn, ...opened } = openRolling(declared, action.command, settings, io);
    let drains: DrainRecord | undefined;
    return {
        clusterName: declared.inventory.clusterName,
        clock: opened.context.ports.clock,
        lock,
        async checkLocked() {
            await refuseDuringUp(opened.context);
            if (drains !== undefined) await refuseChangedDrains(action.noun, drains, whole);
        },
        async plan(_, runId) {
            drains = await readDrains(whole);
            const cluster = withoutDeclared(
                withoutDrained(whole, drains, action.takesDrainedHosts && request.host),
                request,
            );
            const { inventory } = cluster;
            refuseUnknownHosts(request.host, inventory);
            const { ignoreGate: ignoredGates } = request;
            refuseUnknownGates(ignoredGates ?? [], inventory);
            const ports = cluster.ports(settings.route, warn);
            const down = await downWorkers(inventory, ports);
            const needed = await Promise.all(down.map(async (worker) => request.strict || needs(worker, ports)));
            const excused = down.filter((_, index) => !needed[index]);
            const rest = withoutWorkers(
                cluster,
                excused.map(({ name }) => name),
            );
            const context = {
                inventory: rest.inventory,
                ports: excused.length === 0 ? ports : rest.ports(settings.route, warn),
                settings,
            };
            const report = (line: string) => io.stderr.write(`quorate: waiting: ${line}\n`);
            const planned = await makePlan(context, runId, report);
            skipWarnings(rest.inventory, excused).forEach((warning) => warn(warning));
            const next = "nothing was changed; fix this and run again";
            if (planned.kind === "refused") {
                const advice = skipAdvice(down.filter((worker) => !excused.includes(worker)));
                throw new RefusedError(action.noun, planned.objections, `${next}${advice}`);
            }
            const { plan, text, baseline, probed = [], drainFacts } = planned;
            refuseWhileDrained(action.noun, plan, inventory);
            const downtime = acceptedOutages(
                { ...context, settings: { ...context.settings, baseline }, action, plan },
                drainFacts,
            );
            const wanted = {
                noun: action.noun,
                plan,
                accepted: request.acceptFaults ?? [],
                unattended: request.unattended,
            };
            const settledRuns =
                drainFacts || request.unattended
                    ? await refuseCausedFaults({ inventory, ports, settings }, wanted, report)
                    : undefined;
            const gated: RunSettings = { ...settings, ignoredGates };
            const deferrals = await checkGates({ ...context, settings: gated, action, plan });
            const { reachable, objections, warnings } = await gatherReachable(
                rest.inventory,
                context.ports,
                probed,
                report,
            );
            if (objections.length > 0) throw new RefusedError(action.noun, objections, next);
            [...planned.warnings, ...warnings, ...deferrals].forEach((warning) => warn(warning));
            // A resumed run reads again which servers are drained.
            const outOfService = rest.inventory.outOfService?.filter(
                (name) => !drainOf(inventory, name)?.duties.length,
            );
            const health = drainFacts?.health;
            const stored: RunSettings = {
                ...planned.settings,
                baseline,
                reachable,
                outOfService,
                ...(settledRuns && { settledRuns }),
                ignoredGates,
                hostDelay: request.hostDelay,
                healthWarnings: health && healthWarnings(health),
            };
            return {
                ...opened,
                context: { ...context, settings: stored },
                action,
                plan,
                text,
                heading: planHeading(action),
                ...planNotice({ ...context, plan }, downtime, drainFacts),
            };
        },
    };
}

/** @throws ConfigError naming every argument of `--host` that is no host */
export function refuseUnknownHosts(wanted: readonly string[], inventory: ClusterInventory): void {
    const { hosts, clusterName, outOfService } = inventory;
    const names = hosts.map(({ name }) => name);
    const skipped = (name: string): string =>
        drainOf(inventory, name)
            ? `is drained; run \`quorate undrain ${name}\` first, or name another host; \`certs renew\` and \`reconcile\` accept it as their only host`
            : "is out of service; return it to service first, or name another host";
    const unknown = `is no host of ${clusterName}; write one of ${names.join(", ")}`;
    const problems = wanted
        .filter((name) => !names.includes(name))
        .map((name) => ({ path: `--host ${name}`, message: outOfService?.includes(name) ? skipped(name) : unknown }));
    if (problems.length > 0) throw new ConfigError("command line", problems);
}

/** `pulumi up` does not keep the lock during its steps, and no step runs for a moment between two of them. */
async function refuseDuringUp({ inventory, ports: { hosts, clock } }: Omit<RollingContext, "settings">): Promise<void> {
    let asked: readonly string[] = sharedHosts(inventory);
    for (let attempt = 1; attempt <= 3; attempt++) {
        if (attempt > 1) await clock.pause(400);
        const { step, answered } = await upAtWork(hosts, asked);
        if (step !== undefined) throw new LockHeldError(step, undefined, "wait until it has finished, then run again");
        asked = answered;
    }
}

/** A step for each host of a role. The etcd leader and the VIP's owner come last, so that each moves once (TRAPS 3). */
export function oneByOne(
    hosts: readonly InventoryHost[],
    role: InventoryHost["role"],
    { etcd, addressOwners }: Pick<TakeOutFacts, "etcd" | "addressOwners">,
): PlanStep[] {
    const names = hosts.filter((host) => host.role === role).map(({ name }) => name);
    const leader = typeof etcd === "string" ? undefined : etcd.leader;
    return withLast(withLast(names, onlyOwner(addressOwners)), leader).map((name) => ({ role, hosts: [name] }));
}
