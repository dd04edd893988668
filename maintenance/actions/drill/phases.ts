import { Duration } from "../../../model/duration";
import { type ClusterInventory, inventoryNodes } from "../../../model/inventory";
import { FAULT_DELAY } from "../../../steps/drill/faultScripts";
import { errorLine } from "../../base/errorLine";
import { isOwnMachine } from "../../base/machineName";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError, until } from "../../base/until";
import { isRenewed } from "../../checks/leases";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import type { FaultControl } from "../../cluster/faults";
import { requireUpdates } from "../../cluster/health";
import { ownerKey } from "../../cluster/evictionQueues";
import { baselineOf } from "../../cluster/runBaseline";
import type { LockstepSequence } from "../../engine/action";
import { gatherDisruptionFacts } from "../../facts/disruption/gatherDisruptionFacts";
import { SETTLE } from "../../phases/gate/gate";
import type { Scope } from "../../phases/hostScope";
import type { Drill } from "./drills";
import { candidates, type DrillFacts, faultOn, drillBlockers, targetTitle } from "./targets";
import { expectedResponse, type Trial } from "./verdict";

/** What the phases of a drill work with. */
export interface DrillContext {
    readonly inventory: ClusterInventory;
    readonly ports: ClusterPorts & { readonly faults: FaultControl };
    readonly settings: {
        readonly seed: number;
        /** Of the application that the prober measures. */
        readonly route: { readonly host: string; readonly path: string } | undefined;
        /** Until the cluster is healthy after a fault was cleared. */
        readonly recoverTimeout: Duration;
    };
}

type DrillPhase = Phase<Scope<DrillContext>>;

/** A fault outlasts its drill's outage limits, and its detection, by this much. Otherwise its end would hide a failure. */
const MARGIN = Duration.seconds(3);
const MIN_HOLD_SECONDS = 12;
/** The time that quorate has to revert a fault before its host does. */
const EXPIRY = Duration.seconds(15);
/** A returning load balancer may take the VIP for a moment. */
const STEADY = Duration.seconds(3);
/** Hosts that are asked whether they can have a fault. */
const MAX_CANDIDATES = 7;
/** Faults that quorate could not observe or record from the same host. */
const DISABLING: readonly Drill["fault"]["kind"][] = ["reset", "isolate", "disk"];

/** Reads the cluster. @throws Error when the API or the load balancers cannot be queried */
export async function gatherDrillFacts({ inventory, ports, settings: { route } }: DrillContext): Promise<DrillFacts> {
    const observedAt = ports.clock.now();
    const [facts, health, leases, application] = await Promise.all([
        gatherDisruptionFacts(inventory, ports, { drained: [], sentinelOf: [], underWay: [] }),
        ports.health.results(),
        ports.leaders.leases(),
        route && ports.faults.application(route.host, route.path),
    ]);
    return { ...facts, health, observedAt, leases, application };
}

/** The hosts that get a drill's fault, or why none can. */
export async function chooseHosts(
    { target, fault, losesQuorum }: Drill,
    facts: DrillFacts,
    { faults }: DrillContext["ports"],
    seed: number,
): Promise<readonly string[] | string> {
    let first: string | undefined;
    for (const hosts of candidates(target, facts, seed).slice(0, MAX_CANDIDATES)) {
        const obstacle = async (host: string) => {
            if (DISABLING.includes(fault.kind) && isOwnMachine(facts.bootIds[host]))
                return [`${host}: quorate runs on it; run this drill from another machine`];
            const why = await faults.obstacle(host, faultOn(host, fault, facts.inventory));
            return why === "" ? [] : [`${host}: ${why}`];
        };
        const against = drillBlockers(facts, losesQuorum ? [] : hosts);
        const reasons = against.length > 0 ? against : (await Promise.all(hosts.map(obstacle))).flat();
        if (reasons.length === 0) return hosts;
        first ??= reasons.join("; ");
    }
    return first ?? `it needs ${targetTitle(target)}, and the cluster has none`;
}

/** How long a fault lasts at least. A killed process or a reset host returns by itself. */
function holdOf({ fault, limits }: Drill): Duration {
    const isInstant = fault.kind === "kill" || fault.kind === "reset";
    return MARGIN.plus(Duration.seconds(isInstant ? 0 : Math.max(limits.api, limits.ingress, MIN_HOLD_SECONDS)));
}

/** When the host reverts a fault by itself. An isolated host cannot be told to do so earlier. */
export function lifetimeOf(drill: Drill, inventory: ClusterInventory): Duration {
    const detection = Duration.seconds(expectedResponse(drill, inventory)?.limit ?? 0);
    const needed = detection.isLongerThan(holdOf(drill)) ? detection : holdOf(drill);
    return drill.fault.kind === "isolate" ? needed : needed.plus(EXPIRY);
}

/** The phases of one trial, which they fill in. A signal or a failure clears the fault. */
export function trialSequence(trial: Trial): LockstepSequence<DrillContext> {
    const recorded = (phase: DrillPhase): DrillPhase => ({
        ...phase,
        subjects: () => trial.hosts,
        run: (scope) =>
            phase.run(scope).catch((error: unknown) => {
                trial.error = errorLine(error);
                throw error;
            }),
    });
    return {
        lockstep: true,
        away: [[recorded(gate(trial))], [recorded(inject(trial))]],
        change: recorded(clear(trial)),
        back: [[recorded(recover(trial))]],
        rollback: "always",
    };
}

function gate(trial: Trial): DrillPhase {
    const { drill, round } = trial;
    return {
        name: "gate",
        purpose: "check",
        title: () => `check that the cluster tolerates ${drill.name}`,
        async run(scope) {
            const choose = async () => {
                trial.before = await gatherDrillFacts(scope);
                return chooseHosts(drill, trial.before, scope.ports, scope.settings.seed + round);
            };
            const hosts = await until({
                what: "the cluster to be healthy",
                deadline: SETTLE,
                clock: scope.ports.clock,
                observe: () => choose().catch(errorLine),
                satisfied: (chosen) => typeof chosen !== "string",
                describe: String,
                report: (line) => scope.progress.report(line),
            }).catch((error: unknown) => {
                if (!(error instanceof DeadlineError)) throw error;
                throw new RefusedError(drill.name, [error.lastObservation], "its fault was not injected");
            });
            if (typeof hosts === "string") return;
            trial.hosts = hosts;
            trial.unreadyPods = await watchPods(hosts, scope);
        },
    };
}

function inject(trial: Trial): DrillPhase {
    const { drill } = trial;
    return {
        name: drill.name,
        purpose: "fault",
        title: () => drill.title,
        async run(scope) {
            const { inventory, ports } = scope;
            const lifetime = lifetimeOf(drill, inventory);
            // Concurrently, and to the end: one that is still on its way could overtake the rollback.
            const injections = trial.hosts.map((host) =>
                ports.faults.inject(host, faultOn(host, drill.fault, inventory), lifetime),
            );
            await Promise.allSettled(injections);
            await Promise.all(injections);
            const start = (trial.injectedAt = ports.clock.now().getTime() + FAULT_DELAY.milliseconds);
            await ports.clock.pause(FAULT_DELAY.milliseconds);
            await detect(trial, scope, start + lifetime.milliseconds);
            const end = Math.max(start + holdOf(drill).milliseconds, (trial.detectedAt ?? 0) + MARGIN.milliseconds);
            const expiry = drill.fault.kind === "isolate" ? start + lifetime.milliseconds : 0;
            while (ports.clock.now().getTime() < Math.max(end, expiry)) await ports.clock.pause(250);
        },
        undo: async (scope) => void (await clearFaults(trial, scope)),
    };
}

async function detect(trial: Trial, { inventory, ports }: Scope<DrillContext>, deadline: number): Promise<void> {
    const { drill, hosts, before } = trial;
    const response = expectedResponse(drill, inventory);
    if (response === undefined || before === undefined) return;
    const cluster = { ...ports.faults.without(hosts), leases: () => ports.leaders.leases() };
    const incident = { host: hosts[0] ?? "", target: drill.target, before };
    while (ports.clock.now().getTime() < deadline) {
        if (await response.hasHappened(incident, cluster).catch(() => false)) {
            trial.detectedAt = ports.clock.now().getTime();
            return;
        }
        await ports.clock.pause(response.limit > 10 ? 500 : 100);
    }
}

function clear(trial: Trial): DrillPhase {
    return {
        name: "clear",
        purpose: "proof",
        title: () => "wait for SSH, and revert the fault",
        async run(scope) {
            const expected = trial.drill.fault.kind === "reset" ? "rebooted" : "injected";
            const other = (await clearFaults(trial, scope)).find((outcome) => outcome !== expected);
            if (other === "rebooted") throw new Error("the host rebooted during the fault");
            if (other !== undefined) throw new Error(`the fault did not take effect: ${other}`);
            trial.clearedAt = scope.ports.clock.now().getTime();
        },
    };
}

function clearFaults({ hosts }: Trial, { ports, settings }: Scope<DrillContext>): Promise<string[]> {
    const clearOn = (host: string) =>
        until({
            what: `${host} to be reachable over SSH`,
            deadline: settings.recoverTimeout,
            clock: ports.clock,
            observe: () =>
                ports.faults.clear(host).then(
                    (text) => ({ isClear: true, text }),
                    (error: unknown) => ({ isClear: false, text: errorLine(error) }),
                ),
            satisfied: ({ isClear }) => isClear,
            describe: ({ text }) => text,
        });
    return Promise.all(hosts.map(async (host) => (await clearOn(host)).text));
}

function recover(trial: Trial): DrillPhase {
    return {
        name: "recover",
        purpose: "proof",
        title: () => "wait until the cluster is healthy",
        async run(scope) {
            const { clock } = scope.ports;
            let since: number | undefined;
            let first: DrillFacts | undefined;
            const updated = requireUpdates();
            const problems = async () => {
                const [seen, pods = []] = await Promise.all([gatherDrillFacts(scope), trial.unreadyPods?.()]);
                const facts = { ...seen, health: updated(seen.health ?? []) };
                first ??= facts;
                // A leader renews every few seconds, which is no part of the recovery time.
                const isDue = clock.now().getTime() - first.observedAt.getTime() >= STEADY.milliseconds;
                return [...unrecovered(trial, facts, pods), ...(isDue ? leaderless(trial, first, facts) : [])];
            };
            await until({
                what: "the cluster to be healthy after the fault",
                deadline: scope.settings.recoverTimeout,
                clock,
                async observe() {
                    const found = await problems().catch((error: unknown) => [errorLine(error)]);
                    since = found.length > 0 ? undefined : (since ?? clock.now().getTime());
                    return found;
                },
                satisfied: () => since !== undefined && clock.now().getTime() - since >= STEADY.milliseconds,
                describe: (found) => found.join("; "),
                report: (line) => line && scope.progress.report(line),
            });
            if (since !== undefined) trial.healthyAt = since;
        },
    };
}

/** Returns a function that names the pods and workloads of these hosts that are less healthy than they are now. */
async function watchPods(
    hosts: readonly string[],
    { inventory, ports }: DrillContext,
): Promise<() => Promise<string[]>> {
    const nodes = inventoryNodes(inventory)
        .map(({ name }) => name)
        .filter((name) => hosts.includes(name));
    const [faults, pods] = await Promise.all([ports.pods.faults(nodes), ports.pods.evictable(nodes)]);
    const { ready, unready } = baselineOf(faults);
    const workloads = pods.map(({ namespace, owner }) => ({
        namespace,
        owner,
        readyBefore: ready[ownerKey({ namespace, owner })],
    }));
    return async () => {
        const own = nodes.map((name) => ports.nodes.unreadyLocalPods(name, undefined, unready[name]));
        return (await Promise.all([...own, ports.pods.unsettled(workloads)])).flat();
    };
}

/**
 * The Lease of a leader that the fault killed stays valid for a while, so only a renewal shows a leader.
 * @param first the first reading after the fault; the time of the fault is from another machine's clock
 */
function leaderless({ before }: Trial, first: DrillFacts, now: DrillFacts): string[] {
    const renewal = (name: string, { leases }: DrillFacts) =>
        leases.find((lease) => lease.name === name)?.renewedAt?.getTime();
    return (before?.leases.filter((lease) => isRenewed(lease, before.observedAt)) ?? [])
        .filter(({ name }) => renewal(name, now) === renewal(name, first))
        .map(({ name }) => `no ${name} has renewed its Lease yet`);
}

function unrecovered({ before }: Trial, facts: DrillFacts, pods: readonly string[]): string[] {
    // An autoscaler may have removed replicas for good, so two are enough.
    const wanted = Math.min(2, before?.application?.nodes.length ?? 0);
    const ready = facts.application?.nodes.length ?? 0;
    const replicas = ready < wanted ? [`Service ${before?.application?.service} has ${ready} ready endpoints`] : [];
    return [...drillBlockers(facts, []), ...pods, ...replicas];
}
