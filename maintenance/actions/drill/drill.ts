import type { Duration } from "../../../model/duration";
import { ConfigError } from "../../../model/configError";
import type { ClusterInventory } from "../../../model/inventory";
import { STOP_FAULT } from "../../../steps/drill/faultScripts";
import { errorLine, RefusedError } from "../../base/errors";
import type { Io } from "../../base/io";
import { remediesFor } from "../../ports/distributions/distribution";
import type { Action } from "../../engine/action";
import { refuseWhileDrained } from "../../rolling/drained";
import { downWorkers, skipAdvice, skipWarnings, type Tolerance, withoutDeclared } from "../../rolling/outOfService";
import { transientJob } from "../../rolling/jobs";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { settleBefore } from "../../rolling/settle";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import { sharedHosts } from "../../checks/facts/pulumiActivity";
import { firstRoute, type Repeatable } from "../../probe/applications";
import { alertGates } from "./alertWatch";
import { AT_ONCE, type Drill, DRILLS, type Scenario, scenarioOf } from "./drills";
import { gatherDrillFacts, trialSequence } from "./phases";
import { type DrillContext, hostsOf, lifetimeOf, placeFaults, targetsOf } from "./plan";
import { drillBlockers, type DrillFacts } from "./targets";
import type { Trial } from "./verdict";

// `quorate drill` injects faults into a live cluster, and measures what clients see. A scenario is one drill or two at
// once, and a trial is one execution of a scenario.

/** The options of `quorate drill`. */
export interface DrillRequest extends Pick<Tolerance, "outOfService"> {
    /** Empty for every drill that the cluster can have. */
    readonly names: readonly string[];
    readonly seed: number;
    readonly repeat: number;
    readonly recoverTimeout: Duration;
    /** How long each fault is held for a new alert. */
    readonly requireAlert?: Duration;
    readonly probeIngress?: Repeatable;
    readonly probeIngressHost?: Repeatable;
}

/** `quorate drill --dry-run -o json` */
export interface DrillPlan {
    readonly seed: number;
    readonly repeat: number;
    readonly drills: readonly PlannedDrill[];
}

interface PlannedDrill {
    readonly name: string;
    readonly target: string;
    readonly lifetimeSeconds: number;
    readonly losesQuorum: boolean;
    /** Why this drill cannot run on the cluster. */
    readonly skipped: string | null;
}

const COMMAND = "quorate drill";
const UNCHANGED = "nothing was changed";

/** The scenarios of these names, in their order; without names, every drill. @throws ConfigError for an invalid name */
export function drillsNamed(names: readonly string[]): readonly Scenario[] {
    const problems = names.flatMap((path) => nameProblems(path).map((message) => ({ path, message })));
    if (problems.length > 0) throw new ConfigError("command line", problems);
    if (names.length === 0) return DRILLS.map((drill) => scenarioOf([drill]));
    return [...new Set(names)].map((name) => scenarioOf(partsOf(name).map(asNamed)));
}

function partsOf(name: string): Drill[] {
    return name.split(AT_ONCE).flatMap((part) => DRILLS.filter((drill) => drill.name === part));
}

function nameProblems(name: string): string[] {
    const parts = partsOf(name);
    if (parts.length < name.split(AT_ONCE).length) return ["is not a drill; list them with `quorate drill --list`"];
    if (parts.length > 2) return [`has ${parts.length} faults; join at most two drills with ${AT_ONCE}`];
    const overloads = parts.filter(({ fault }) => fault.kind === "overload");
    return overloads.length > 1 ? ["has the overload twice; name it once"] : [];
}

/** Adapts a drill that the operator has named explicitly. Only then may a `disk` fault fill a shared file system. */
function asNamed(drill: Drill): Drill {
    return drill.fault.kind === "disk" ? { ...drill, fault: { ...drill.fault, fillsSharedDisk: true } } : drill;
}

/**
 * Runs one scenario at a time. `trials` holds those of the last plan, which the run fills in.
 * @throws RefusedError unless the cluster allows drills, and has the gate that `requireAlert` needs
 */
export function drillJob(
    fullCluster: MaintenanceCluster,
    request: DrillRequest,
    io: Io,
): Job<DrillContext> & { readonly trials: readonly Trial[] } {
    const cluster = withoutDeclared(fullCluster, request);
    const { inventory } = cluster;
    const { names, seed, repeat, recoverTimeout, requireAlert } = request;
    const scenarios = drillsNamed(names).filter(({ drills }) => names.length > 0 || !drills[0]?.isOptIn);
    refuseUnconfigured(inventory, request);
    // A drill may choose any host, so it is refused as if it took all of them down.
    refuseWhileDrained("drill", { steps: [{ hosts: inventory.hosts.map(({ name }) => name) }] }, inventory);
    const trials: Trial[] = [];
    const job = transientJob<DrillContext>(cluster, COMMAND, io, async (clusterPorts, report) => {
        const ports = { ...clusterPorts, faults: cluster.faults() };
        const route = firstRoute(request.probeIngress, request.probeIngressHost);
        const context = { inventory, ports, settings: { seed, recoverTimeout, requireAlert, route } };
        skipWarnings(inventory).forEach((warning) => io.stderr.write(`quorate: warning: ${warning}\n`));
        const unknown = await refuseActiveFaults(context);
        await settleBefore(() => gatherDisruptionFacts(inventory, ports), ports, report);
        const facts = await gatherDrillFacts(context);
        const skipped = await skipReasons(scenarios, facts, context, names.length > 0);
        // Reported only now, because the health checks above give a better message for an unreachable host.
        if (unknown.length > 0) throw new RefusedError("drill", unknown, `${UNCHANGED}; run again`);
        const gaps = await ports.balancers.gaps();
        const all = Array.from({ length: repeat }, (_, index) => index + 1).flatMap((round) =>
            scenarios.map((scenario): Trial => ({ scenario, round, gaps, faults: [], skipped: skipped.get(scenario) })),
        );
        trials.splice(0, trials.length, ...all);
        const planned = scenarios.map((scenario) => ({
            name: scenario.name,
            target: targetsOf(scenario.drills),
            lifetimeSeconds: Math.max(
                ...scenario.drills.map((drill) => lifetimeOf(drill, scenario, facts, requireAlert).wholeSeconds),
            ),
            losesQuorum: scenario.losesQuorum,
            skipped: skipped.get(scenario) ?? null,
        }));
        const data: DrillPlan = { seed, repeat, drills: planned };
        const action = actionOf(all.filter((trial) => trial.skipped === undefined));
        const steps = Object.keys(action.sequences).map((sequence) => ({ sequence, hosts: [] }));
        return { action, context, plan: { steps }, text: planText(data, request), data };
    });
    return { ...job, needsConsent: true, trials };
}

function refuseUnconfigured(inventory: ClusterInventory, { requireAlert }: DrillRequest): void {
    const { editKey } = remediesFor(inventory);
    if (inventory.allowDrills !== true) {
        const next = `drills break hosts on purpose; to allow them, ${editKey("set `allowDrills: true`")}`;
        throw new RefusedError("drill", [`${inventory.clusterName} does not allow drills`], next);
    }
    if (requireAlert !== undefined && alertGates(inventory).length === 0) {
        const next = editKey("add an entry with `alertmanager` to `healthChecks`");
        throw new RefusedError("drill", ["--require-alert needs an Alertmanager gate"], next);
    }
}

/**
 * Why some drills cannot run on the cluster.
 * @throws RefusedError if it is unhealthy, or if the operator has named one of those drills
 */
async function skipReasons(scenarios: readonly Scenario[], facts: DrillFacts, context: DrillContext, isNamed: boolean) {
    const { inventory, ports, settings } = context;
    const unhealthy = drillBlockers(facts, []);
    if (unhealthy.length > 0) {
        const advice = skipAdvice(await downWorkers(inventory, ports));
        throw new RefusedError("drill", unhealthy, `${UNCHANGED}; fix this and run again${advice}`);
    }
    const placed = await Promise.all(
        scenarios.map(async (each) => [each, await placeFaults(each, facts, ports, settings.seed)] as const),
    );
    const found = new Map(placed.flatMap(([each, why]) => (typeof why === "string" ? [[each, why] as const] : [])));
    const reasons = [...found].map(([{ name }, why]) => `${name}: ${why}`);
    if (isNamed && found.size > 0) throw new RefusedError("drill", reasons, UNCHANGED);
    return found;
}

/**
 * A killed run leaves its fault in place until it expires, and some faults, such as a full disk, look healthy for a
 * while.
 * @returns why some hosts could not be queried
 */
async function refuseActiveFaults({ inventory, ports }: DrillContext): Promise<string[]> {
    const query = async (host: string) => ({ host, answer: await ports.faults.isActive(host).catch(errorLine) });
    const answers = await Promise.all(sharedHosts(inventory).map(query));
    const active = answers.filter(({ answer }) => answer === true);
    const reasons = active.map(({ host }) => `${host} still has the fault of an earlier drill`);
    const next = `wait until it expires, or run \`${STOP_FAULT}\` there`;
    if (reasons.length > 0) throw new RefusedError("drill", reasons, next);
    return answers.flatMap(({ host, answer }) =>
        typeof answer === "string" ? [`${host} may have the fault of an earlier drill: ${answer}`] : [],
    );
}

function actionOf(trials: readonly Trial[]): Action<DrillContext> {
    return {
        name: "drill",
        noun: "drill",
        command: COMMAND,
        resumeCommand: COMMAND,
        sequences: Object.fromEntries(
            trials.map((trial) => [`${trial.scenario.name}/${trial.round}`, trialSequence(trial)]),
        ),
        outageJudge: () => ({
            causeOf: (_, { host = "" }) => (trials.some((trial) => isHitting(trial, host)) ? "announced" : undefined),
        }),
        summary: (outcome) => (outcome.kind === "finished" ? "" : `${outcome.why}; the remaining drills were not run`),
    };
}

function isHitting({ faults, healthyAt }: Trial, host: string): boolean {
    return healthyAt === undefined && hostsOf(faults).includes(host);
}

function planText({ seed, repeat, drills }: DrillPlan, { probeIngress, requireAlert }: DrillRequest): string {
    const rounds = repeat === 1 ? "" : `, ${repeat} times`;
    const quorum = "; THE API STOPS, AND A STACKED ETCD LOSES QUORUM";
    return [
        `The drills inject these faults, one at a time${rounds} (seed ${seed}). Requests may fail, and Services may lose their pods.`,
        ...drills
            .filter(({ skipped }) => skipped === null)
            .map(
                ({ name, target, lifetimeSeconds, losesQuorum }) =>
                    `  ${name}: on ${target}, for at most ${lifetimeSeconds} s${losesQuorum ? quorum : ""}`,
            ),
        ...drills.flatMap(({ name, skipped }) => (skipped === null ? [] : [`Skipped: ${name} (${skipped})`])),
        ...(requireAlert ? [`Each fault lasts until a new alert fires, for at most ${requireAlert}.`] : []),
        ...(probeIngress === undefined ? ["Only the API gets requests; add an application with --probe-ingress."] : []),
    ].join("\n");
}
