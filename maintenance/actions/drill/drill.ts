import type { Duration } from "../../../model/duration";
import { ConfigError } from "../../../model/configError";
import { STOP_FAULT } from "../../../steps/drill/faultScripts";
import { errorLine } from "../../base/errorLine";
import type { Io } from "../../base/io";
import { RefusedError } from "../../base/refusedError";
import type { Action } from "../../engine/action";
import { refuseWhileDrained } from "../../rolling/drained";
import { downWorkers, skipAdvice, skipWarnings, type Tolerance, withoutDeclared } from "../../rolling/outOfService";
import { transientJob } from "../../rolling/jobs";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import { settleBefore } from "../../rolling/settle";
import { gatherDisruptionFacts } from "../../facts/disruption/gatherDisruptionFacts";
import { sharedHosts } from "../../facts/pulumiActivity";
import { firstRoute, type Repeatable } from "../../probe/applications";
import { type Drill, DRILLS } from "./drills";
import { chooseHosts, type DrillContext, gatherDrillFacts, lifetimeOf, trialSequence } from "./phases";
import { drillBlockers, targetTitle } from "./targets";
import type { Trial } from "./verdict";

/** What the operator asks of `quorate drill`. */
export interface DrillRequest extends Pick<Tolerance, "outOfService"> {
    /** Empty for every drill that the cluster can have. */
    readonly names: readonly string[];
    readonly seed: number;
    readonly repeat: number;
    readonly recoverTimeout: Duration;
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
    /** Why the cluster cannot have it. */
    readonly skipped: string | null;
}

const COMMAND = "quorate drill";
const UNCHANGED = "nothing was changed";

/** The drills of these names, in their order. @throws ConfigError for an unknown name */
export function drillsNamed(names: readonly string[]): readonly Drill[] {
    const unknown = names.filter((name) => !DRILLS.some((drill) => drill.name === name));
    const message = "is not a drill; list them with `quorate drill --list`";
    const problems = unknown.map((path) => ({ path, message }));
    if (problems.length > 0) throw new ConfigError("command line", problems);
    if (names.length === 0) return DRILLS;
    return [...new Set(names)].flatMap((name) => DRILLS.filter((drill) => drill.name === name)).map(asNamed);
}

/** Only an operator who names the drill has its fault fill the root file system. */
function asNamed(drill: Drill): Drill {
    return drill.fault.kind === "disk" ? { ...drill, fault: { ...drill.fault, fillsSharedDisk: true } } : drill;
}

/**
 * Injects one fault at a time. `trials` holds those of the last plan, which the run fills in.
 * @throws RefusedError unless the stack allows drills
 */
export function drillJob(
    whole: MaintenanceCluster,
    request: DrillRequest,
    io: Io,
): Job<DrillContext> & { readonly trials: readonly Trial[] } {
    const cluster = withoutDeclared(whole, request);
    const { inventory } = cluster;
    const { names, seed, repeat, recoverTimeout } = request;
    const drills = drillsNamed(names);
    if (inventory.allowDrills !== true) {
        const next = "drills break hosts on purpose; to allow them, set `allowDrills: true` and run `pulumi up`";
        throw new RefusedError("drill", [`the stack of ${inventory.clusterName} does not allow drills`], next);
    }
    // A drill may choose any host.
    refuseWhileDrained("drill", { steps: [{ hosts: inventory.hosts.map(({ name }) => name) }] }, inventory);
    const trials: Trial[] = [];
    const job = transientJob<DrillContext>(cluster, COMMAND, io, async (clusterPorts, report) => {
        const ports = { ...clusterPorts, faults: cluster.faults() };
        const context = { inventory, ports, settings: { seed, recoverTimeout, route: routeOf(request) } };
        skipWarnings(inventory).forEach((warning) => io.stderr.write(`quorate: warning: ${warning}\n`));
        const unknown = await refuseActiveFaults(context);
        const wanted = { drained: [], sentinelOf: [], underWay: [] };
        await settleBefore(() => gatherDisruptionFacts(inventory, ports, wanted), ports, report);
        const skipped = await obstacles(drills, context, names.length > 0);
        // After the health checks, which explain an unreachable host better.
        if (unknown.length > 0) throw new RefusedError("drill", unknown, `${UNCHANGED}; run again`);
        const rounds = Array.from({ length: repeat }, (_, index) => index + 1);
        const all = rounds.flatMap((round) => drills.map((drill) => trialOf(drill, round, skipped.get(drill))));
        trials.splice(0, trials.length, ...all);
        const planned = drills.map((drill) => ({
            name: drill.name,
            target: targetTitle(drill.target),
            lifetimeSeconds: lifetimeOf(drill, inventory).wholeSeconds,
            losesQuorum: drill.losesQuorum === true,
            skipped: skipped.get(drill) ?? null,
        }));
        const data: DrillPlan = { seed, repeat, drills: planned };
        const action = actionOf(all.filter((trial) => trial.skipped === undefined));
        const steps = Object.keys(action.sequences).map((sequence) => ({ sequence, hosts: [] }));
        return { action, context, plan: { steps }, text: planText(data, request), data };
    });
    return { ...job, needsConsent: true, trials };
}

function trialOf(drill: Drill, round: number, skipped: string | undefined): Trial {
    return { drill, round, hosts: [], ...(skipped !== undefined && { skipped }) };
}

function routeOf({ probeIngress, probeIngressHost }: DrillRequest): DrillContext["settings"]["route"] {
    return firstRoute(probeIngress, probeIngressHost);
}

/** Why the cluster cannot have some drills. @throws RefusedError if it is unhealthy, or if the operator has named one of them */
async function obstacles(drills: readonly Drill[], context: DrillContext, isNamed: boolean) {
    const facts = await gatherDrillFacts(context);
    const unhealthy = drillBlockers(facts, []);
    if (unhealthy.length > 0) {
        const advice = skipAdvice(await downWorkers(context.inventory, context.ports));
        throw new RefusedError("drill", unhealthy, `${UNCHANGED}; fix this and run again${advice}`);
    }
    const chosen = await Promise.all(
        drills.map(
            async (drill) => [drill, await chooseHosts(drill, facts, context.ports, context.settings.seed)] as const,
        ),
    );
    const found = new Map(chosen.flatMap(([drill, why]) => (typeof why === "string" ? [[drill, why] as const] : [])));
    const reasons = [...found].map(([{ name }, why]) => `${name}: ${why}`);
    if (isNamed && found.size > 0) throw new RefusedError("drill", reasons, UNCHANGED);
    return found;
}

/**
 * A killed run leaves its fault until that expires, and a full disk, for one, looks healthy for a while.
 * @returns why some hosts could not be asked
 */
async function refuseActiveFaults({ inventory, ports }: DrillContext): Promise<string[]> {
    const ask = async (host: string) => ({ host, answer: await ports.faults.isActive(host).catch(errorLine) });
    const answers = await Promise.all(sharedHosts(inventory).map(ask));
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
            trials.map((trial) => [`${trial.drill.name}/${trial.round}`, trialSequence(trial)]),
        ),
        summary: (outcome) => (outcome.kind === "finished" ? "" : `${outcome.why}; the remaining drills were not run`),
    };
}

function planText({ seed, repeat, drills }: DrillPlan, { probeIngress }: DrillRequest): string {
    const rounds = repeat === 1 ? "" : `, ${repeat} times`;
    const quorum = "; THE API STOPS, AND A STACKED ETCD LOSES QUORUM";
    return [
        `Would inject these faults, one at a time${rounds} (seed ${seed}). Requests may fail.`,
        ...drills
            .filter(({ skipped }) => skipped === null)
            .map(
                ({ name, target, lifetimeSeconds, losesQuorum }) =>
                    `  ${name}: on ${target}, for at most ${lifetimeSeconds} s${losesQuorum ? quorum : ""}`,
            ),
        ...drills.flatMap(({ name, skipped }) => (skipped === null ? [] : [`Skipped: ${name} (${skipped})`])),
        ...(probeIngress === undefined ? ["Only the API is measured; add an application with --probe-ingress."] : []),
    ].join("\n");
}
