import { Duration } from "../../model/duration";
import type { Io } from "../base/io";
import { LockHeldError } from "../base/errors";
import type { ClusterPorts } from "../ports/clusterPorts";
import { drainOf, type DrainRecord } from "../ports/drains";
import { healthWarnings } from "../ports/health";
import { unavoidableOutages } from "../ports/outages";
import type { Report } from "../ports/report";
import { refuseMissingHook } from "../adapters/loadBalancers/hook/refuseMissingHook";
import { leaseRequest } from "../engine/lock/clusterLock";
import type { RunPlan } from "../engine/plan";
import type { Job, Proposal } from "../engine/run";
import type { MaintenanceCluster } from "../engine/session";
import { sharedHosts, pulumiActivity } from "../checks/facts/pulumiActivity";
import type { Context, RollingContext } from "../phases/hostScope";
import type { RunSettings } from "../phases/runSettings";
import type { Planned, PlannedRun } from "./preflight/check";
import { runsToSettle } from "./preflight/earlierFaults";
import { refuseUnknownGates } from "./preflight/gates";
import { operatorAddress } from "../base/operator";
import type { OfferedLosses } from "../drain/checks/losses";
import { offeredLosses } from "./preflight/losses";
import { preflight, refuseProblems } from "./preflight/preflight";
import { tryVerification, type Verification } from "./preflight/verification";
import { selectionAdvice } from "./affordableHosts";
import { readDrains, refuseChangedDrains, refuseWhileDrained, withoutDrained } from "./drained";
import {
    type DownWorker,
    downWorkers,
    skipAdvice,
    skipWarnings,
    type Tolerance,
    withoutDeclared,
    withoutWorkers,
} from "./outOfService";
import { planNotice } from "./planNotice";
import { announcedServices } from "./serviceOutages";
import { planHeading, planText } from "./planText";
import { lanesOf, openRolling, refuseUnknownHosts, type RollingAction } from "./rolling";
import { longestWaitingFirst, type UnattendedRequest } from "./unattendedOrder";

// Builds the job for a new rolling run: selects the hosts in service, plans, and runs the preflight checks.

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
    /** `host` lists the hosts that the operator has named. */
    readonly request: Tolerance &
        UnattendedRequest &
        Pick<RunSettings, "hostDelay"> & {
            readonly host: readonly string[];
            readonly role?: readonly string[];
            readonly yes?: boolean;
            readonly dryRun?: boolean;
            readonly acceptFaults?: readonly string[];
            readonly ignoreGate?: readonly string[];
        };
    /** Whether the run is meant to change this worker. Any other that is already down is skipped with a warning. */
    needs(worker: DownWorker, ports: ClusterPorts): boolean | Promise<boolean>;
}

/** Plans for the hosts in service. */
type Planner<Result> = (context: RollingContext, runId: string, report: Report) => Promise<Result & Scope>;

/** Makes a plan whose steps are named by role. */
export type RolePlanner = Planner<Planned<RunPlan>>;

/** What the preflight needs to know about a plan. */
interface Scope {
    /**
     * The input of the disruption checks. Missing for a run that only returns a host to service, which no check may
     * prevent.
     */
    readonly disruption?: Pick<PlannedRun, "facts" | "drains" | "restarts">;
    /** What is tried before the run. Missing if the run instead requires what worked before an earlier drain. */
    readonly verification?: Verification | undefined;
}

/** A plan of any shape, with its text and the settings that it has completed. */
interface DescribedPlan extends Planned {
    readonly text: string;
    readonly settings: RunSettings;
}

/** A new rolling run whose steps are named by role. @throws ConfigError for an unknown host */
export function rollingJob(
    cluster: MaintenanceCluster,
    wanted: NewRun,
    io: Io,
    makePlan: RolePlanner,
): Job<RollingContext> {
    return leaseJob(cluster, wanted, io, async (context, runId, report) => {
        const planned = await makePlan(context, runId, report);
        const out = (context.inventory.outOfService ?? []).map((host) => ({ host, why: "out of service" }));
        const plan = {
            ...longestWaitingFirst(planned.plan, wanted.request),
            skipped: [...planned.plan.skipped, ...out],
        };
        return { ...planned, plan, text: planText(plan, wanted.action, context.inventory), settings: wanted.settings };
    });
}

/** A new rolling run, which starts only if it passes the preflight. @throws ConfigError for an unknown host */
export function leaseJob(
    fullCluster: MaintenanceCluster,
    wanted: NewRun,
    io: Io,
    makePlan: Planner<DescribedPlan>,
): Job<RollingContext> {
    const { action, request } = wanted;
    const configured = withoutDeclared(fullCluster, request);
    // A mistyped name is reported without a connection. Planning checks again, once it knows the drained hosts.
    refuseUnknownHosts(request.host, configured.inventory);
    const { lock, warn, ...opened } = openRolling(configured, action.command, wanted.settings, io);
    const { clock } = opened.context.ports;
    const report = (line: string) => void io.stderr.write(`quorate: waiting: ${line}\n`);
    let drained: DrainRecord | undefined;
    const isAsked = io.ask !== undefined && !request.yes && !request.dryRun && !request.unattended;
    // Only the first plan offers losses: a later one may start without another prompt.
    let offered: OfferedLosses | undefined;
    return {
        clusterName: configured.inventory.clusterName,
        clock,
        lock,
        async checkLocked() {
            await refuseDuringUp(opened.context);
            if (drained !== undefined) await refuseChangedDrains(action.noun, drained, fullCluster);
        },
        async plan(_, runId) {
            const start = clock.monotonic();
            drained = await readDrains(fullCluster);
            const serving = withoutDrained(fullCluster, drained, action.takesDrainedHosts && request.host);
            const { context, declared, skipped, needed } = await withoutDownWorkers(serving, wanted, warn);
            const { inventory, ports } = context;
            const { plan, text, findings, disruption, ...made } = await makePlan(context, runId, report);
            skipWarnings(inventory, skipped).forEach((warning) => warn(warning));

            const settings: RunSettings = {
                ...made.settings,
                ...(disruption && { baseline: disruption.facts.baseline }),
                // Do not store drained servers here: a resumed run reads them from the cluster again.
                outOfService: inventory.outOfService?.filter((name) => !drainOf(inventory, name)?.duties.length),
                ignoredGates: request.ignoreGate,
                hostDelay: request.hostDelay,
                ...(inventory.acceptDowntime && { acceptedOutages: unavoidableOutages(fullCluster.inventory) }),
            };
            const planned = { ...context, settings, action, plan, runId, findings, report };
            // The input of the preflight. Missing for a run that no check may prevent.
            const run: PlannedRun | undefined = disruption && {
                ...planned,
                ...disruption,
                declared,
                acceptedFaults: request.acceptFaults ?? [],
                isUnattended: request.unattended === true,
                tokenExpiry: fullCluster.tokenExpiry?.(),
                remaining: ({ milliseconds }) =>
                    Duration.milliseconds(Math.max(0, Math.round(milliseconds - (ports.clock.monotonic() - start)))),
            };

            const settledRuns = run && (await runsToSettle(run));
            if (run && isAsked) offered ??= await offeredLosses(run);
            const confirmed = offered?.ids.length ? { confirmedLosses: offered.ids } : {};
            const found = run ? await preflight({ ...run, settings: { ...settings, ...confirmed } }) : findings;
            const selection = run ? selectionAdvice(run, request.role !== undefined && request.host.length === 0) : "";
            if (request.dryRun && plan.steps.length > 0 && found.some(({ severity }) => severity === "problem"))
                io.stderr.write(`quorate: this plan is refused\n${text}\n`);
            refuseProblems(action.noun, found, skipAdvice(needed) + selection);
            const trial = await tryVerification(planned, made.verification);
            refuseProblems(action.noun, [...found, ...trial.findings]).forEach((warning) => warn(warning));

            const { announced, lines = [] } = (run && (await announcedServices(run))) ?? {};
            const hasConsent = settings.disposable ?? confirmed.confirmedLosses;
            const stored: RunSettings = {
                ...settings,
                ...trial.stored,
                ...confirmed,
                ...(settledRuns && { settledRuns }),
                announced,
                ...(hasConsent && { operator: operatorAddress(io.environment) }),
                healthWarnings: run?.drains ? run.facts.health && healthWarnings(run.facts.health) : undefined,
            };
            return {
                ...opened,
                context: { ...context, settings: stored, tokenExpiry: run?.tokenExpiry },
                action,
                plan,
                text: [text, ...(offered?.lines ?? [])].join("\n"),
                disposable: offered?.entries,
                heading: planHeading(action),
                ...(await planNotice(planned, run, found, lines)),
            };
        },
    };
}

/** Leaves out the workers that are down and that the run does not need. @throws ConfigError for an unknown host or gate */
async function withoutDownWorkers(
    serving: MaintenanceCluster,
    { settings, request, needs }: NewRun,
    warn: (line: string) => void,
) {
    const cluster = withoutDeclared(serving, request);
    refuseUnknownHosts(request.host, cluster.inventory);
    refuseUnknownGates(request.ignoreGate ?? [], cluster.inventory);
    const ports = cluster.ports(settings.route, warn);
    const down = await downWorkers(cluster.inventory, ports);
    const isNeeded = await Promise.all(down.map(async (worker) => request.strict || needs(worker, ports)));
    const skipped = down.filter((_, index) => !isNeeded[index]);
    const rest = withoutWorkers(
        cluster,
        skipped.map(({ name }) => name),
    );
    return {
        context: {
            inventory: rest.inventory,
            ports: skipped.length === 0 ? ports : rest.ports(settings.route, warn),
            settings,
        },
        declared: { inventory: cluster.inventory, ports },
        skipped,
        needed: down.filter((worker) => !skipped.includes(worker)),
    };
}

/**
 * Refuses while `pulumi up` runs a step, during which it does not hold the lock. Checks three times, because no step
 * runs for a moment between two steps.
 */
async function refuseDuringUp({ inventory, ports: { hosts, clock } }: Omit<RollingContext, "settings">): Promise<void> {
    let reachable: readonly string[] = sharedHosts(inventory);
    for (let attempt = 1; attempt <= 3; attempt++) {
        if (attempt > 1) await clock.pause(400);
        const { step, answered } = await pulumiActivity(hosts, reachable);
        if (step !== undefined) throw new LockHeldError(step, undefined, "wait until it has finished, then run again");
        reachable = answered;
    }
}
