import { drainOf, type DrainRecord } from "../cluster/drains";
import { refuseMissingHook } from "../endpoints/hook/refuseMissingHook";
import type { Io } from "../base/io";
import { LockHeldError } from "../base/lockErrors";
import { RefusedError } from "../base/refusedError";
import type { ClusterPorts } from "../cluster/clusterPorts";
import { healthWarnings } from "../cluster/health";
import type { Report } from "../cluster/report";
import { gatherReachable } from "../facts/disruption/gatherReachable";
import type { DisruptionFacts } from "../facts/disruption/disruptionFacts";
import { sharedHosts, upAtWork } from "../facts/upAtWork";
import type { Context, RollingContext } from "../phases/hostScope";
import { refuseCausedFaults } from "./causedFaults";
import { acceptedOutages } from "./downtime";
import { readDrains, refuseChangedDrains, refuseWhileDrained, withoutDrained } from "./drained";
import { checkGates, refuseUnknownGates } from "./gates";
import { leaseRequest } from "../engine/lock/clusterLock";
import {
    type DownWorker,
    downWorkers,
    skipAdvice,
    skipWarnings,
    type Tolerance,
    withoutDeclared,
    withoutWorkers,
} from "./outOfService";
import { type Plan, type Planned } from "../engine/plan";
import { planNotice } from "./planNotice";
import { planHeading, planText } from "./planText";
import { lanesOf, openRolling, refuseUnknownHosts, type RollingAction } from "./rolling";
import type { Job, Proposal } from "../engine/run";
import type { MaintenanceCluster } from "../engine/session";
import { type RunSettings } from "../phases/runSettings";
import { longestWaitingFirst, type UnattendedRequest } from "./unattendedOrder";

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
            readonly drainFacts?: DisruptionFacts;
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
    // A mistyped name is reported without a connection. Planning checks again, once it knows the drained hosts.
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
