import { Duration } from "../../../model/duration";
import { inventoryHosts, inventoryNodes } from "../../../model/inventory";
import { FAULT_DELAY, FAULT_UNIT } from "../../../steps/drill/faultScripts";
import { errorLine, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { printable } from "../../base/printable";
import { until, untilOrLast } from "../../base/until";
import { isRenewed } from "../../checks/leases";
import { requireUpdates } from "../../ports/health";
import { ownerKey } from "../../drain/objects/podOwners";
import { baselineOf } from "../../ports/runBaseline";
import type { LockstepSequence } from "../../engine/action";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import { gatherHostnames } from "../../checks/facts/hostnames";
import { SETTLE } from "../../phases/gate/gate";
import type { Scope } from "../../phases/hostScope";
import { alertGates, AlertWatch } from "./alertWatch";
import { watchOtherHosts } from "./otherFailures";
import { type DrillContext, holdOf, hostsOf, lifetimeOf, MARGIN, type PlacedFault, placeFaults } from "./plan";
import { expectedResponse } from "./responses";
import { drillBlockers, type DrillFacts, faultOn } from "./targets";
import type { Trial } from "./verdict";
import { podFaults } from "../../drain/podFaults";
import { evictable } from "../../drain/evictablePods";
import { unsettled } from "../../drain/replacements/missingReplicas";

// The phases of one drill: inject the fault, wait for the cluster to react, revert the fault, and wait for the
// recovery. They record their timings in the `Trial`.

type DrillPhase = Phase<Scope<DrillContext>>;

/** A returning load balancer may take the VIP for a moment. */
const STEADY = Duration.seconds(3);
const ALERT_POLL = Duration.seconds(2);

/** Reads the cluster. @throws Error when the API or the load balancers cannot be queried */
export async function gatherDrillFacts({ inventory, ports, settings: { route } }: DrillContext): Promise<DrillFacts> {
    const observedAt = ports.clock.now();
    const controlPlanes = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    const [facts, health, leases, hostnames, application] = await Promise.all([
        gatherDisruptionFacts(inventory, ports),
        ports.health.results(),
        ports.leaders.leases(),
        gatherHostnames(controlPlanes, ports.hosts),
        route && ports.faults.application(route.host, route.path),
    ]);
    return { ...facts, health, observedAt, leases, hostnames, application };
}

/** The phases of one trial, which they fill in. A signal or a failure clears the fault. */
export function trialSequence(trial: Trial): LockstepSequence<DrillContext> {
    const recorded = (phase: DrillPhase): DrillPhase => ({
        ...phase,
        subjects: () => hostsOf(trial.faults),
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
    const { scenario, round } = trial;
    return {
        name: "gate",
        purpose: "check",
        title: () => `check that the cluster tolerates ${scenario.name}`,
        async run(scope) {
            const { inventory, ports, settings, progress } = scope;
            const choose = async () => {
                const alerts = alertGates(inventory).length > 0 ? new AlertWatch(inventory, ports) : undefined;
                await alerts?.read();
                if (alerts?.error && settings.requireAlert) return alerts.error;
                trial.alerts = alerts;
                trial.before = await gatherDrillFacts(scope);
                const placed = await placeFaults(scenario, trial.before, ports, settings.seed + round);
                if (typeof placed === "string") return placed;
                trial.unreadyPods = await watchPods(hostsOf(placed), scope);
                const onLeader = placed.find(({ drill }) => drill.response?.[0] === "etcd-election");
                if (onLeader === undefined) return placed;
                // Read last, because an election before the injection would count as the reaction to the fault.
                const [{ leader }, term] = await Promise.all([ports.etcd.view(), ports.faults.without([]).etcdTerm()]);
                trial.etcdTerm = term;
                return leader === onLeader.hosts[0] ? placed : "etcd's leader has changed";
            };
            const faults = await untilOrLast({
                deadline: SETTLE,
                clock: ports.clock,
                observe: () => choose().catch(errorLine),
                satisfied: (chosen) => typeof chosen !== "string",
                describe: (chosen) => (typeof chosen === "string" ? chosen : ""),
                report: (line) => progress.report(line),
            });
            if (typeof faults === "string")
                throw new RefusedError(scenario.name, [faults], "its fault was not injected");
            if (trial.alerts?.error) {
                progress.warn(`new alerts are not listed: ${trial.alerts.error}`);
                trial.alerts = undefined;
            }
            trial.faults = faults;
        },
    };
}

function inject(trial: Trial): DrillPhase {
    const { scenario } = trial;
    return {
        name: scenario.name,
        purpose: "fault",
        title: () => scenario.title,
        async run(scope) {
            const { clock } = scope.ports;
            const { faults, before, alerts } = trial;
            if (before === undefined) return;
            const lifetime = ({ drill }: PlacedFault) =>
                lifetimeOf(drill, scenario, before, scope.settings.requireAlert);
            // Wait for all injections before throwing, or one still in flight could take effect after the rollback.
            const injections = faults.flatMap((fault) => startFault(trial, fault, lifetime(fault), scope));
            await Promise.allSettled(injections);
            const start = clock.now().getTime() + FAULT_DELAY.milliseconds;
            for (const fault of faults)
                if (fault.drill.fault.kind === "isolate") fault.isolatedUntil = start + lifetime(fault).milliseconds;
            await Promise.all(injections);
            trial.injectedAt = start;
            await clock.pause(FAULT_DELAY.milliseconds);
            await Promise.all(faults.map((fault) => detect(trial, fault, before, start, scope)));
            await awaitAlert(trial, start, scope);
            const end = Math.max(
                start + holdOf(scenario).milliseconds,
                ...faults.map(({ detectedAt = 0 }) => detectedAt + MARGIN.milliseconds),
                ...faults.map(({ isolatedUntil = 0 }) => isolatedUntil),
            );
            while (clock.now().getTime() < end) {
                alerts?.poll();
                await clock.pause(250);
            }
        },
        undo: async (scope) => void (await clearFaults(trial, scope)),
    };
}

/** Returns the injection on each host. */
function startFault(
    trial: Trial,
    { drill: { fault }, hosts }: PlacedFault,
    lifetime: Duration,
    { inventory, ports }: DrillContext,
): Promise<void>[] {
    if (fault.kind === "overload") {
        trial.stopOverload = ports.faults.overload(lifetime.plus(FAULT_DELAY));
        return [];
    }
    return hosts.map(async (host) => {
        const own = faultOn(host, fault, inventory);
        if (typeof own === "string") throw new Error(`${host}: ${own}`);
        await ports.faults.inject(host, own, lifetime);
    });
}

async function detect(
    { scenario, faults, alerts, etcdTerm }: Trial,
    fault: PlacedFault,
    before: DrillFacts,
    start: number,
    { ports }: DrillContext,
): Promise<void> {
    const { drill, hosts } = fault;
    const response = expectedResponse(drill, before);
    if (response === undefined) return;
    const cluster = { ...ports.faults.without(hostsOf(faults)), leases: () => ports.leaders.leases() };
    const incident = { host: hosts[0] ?? "", target: drill.target, before, etcdTerm };
    const deadline = start + lifetimeOf(drill, scenario, before).milliseconds;
    while (ports.clock.now().getTime() < deadline) {
        if (await response.hasHappened(incident, cluster).catch(() => false)) {
            fault.detectedAt = ports.clock.now().getTime();
            return;
        }
        alerts?.poll();
        await ports.clock.pause(response.limit > 10 ? 500 : 100);
    }
}

/** Holds the faults until a new alert fires, if the operator requires one. @throws Error if another host fails meanwhile */
async function awaitAlert(trial: Trial, start: number, scope: Scope<DrillContext>): Promise<void> {
    const { alerts } = trial;
    const { ports, settings, progress } = scope;
    const { requireAlert: timeout } = settings;
    if (alerts === undefined || timeout === undefined) return;
    const checkOtherHosts = watchOtherHosts(trial, scope);
    await untilOrLast({
        deadline: Duration.milliseconds(Math.max(0, start + timeout.milliseconds - ports.clock.now().getTime())),
        interval: ALERT_POLL,
        clock: ports.clock,
        observe: () => Promise.all([alerts.read(), checkOtherHosts()]),
        satisfied: () => alerts.names.length > 0,
        describe: () => alerts.error || "no new alert is firing yet",
        report: (line) => progress.report(line),
    });
    if (alerts.names.length === 0) trial.missingAlert = { timeout, error: alerts.error };
}

function clear(trial: Trial): DrillPhase {
    return {
        name: "clear",
        purpose: "proof",
        title: () => "wait for SSH, and revert the fault",
        async run(scope) {
            const [problem] = await clearFaults(trial, scope);
            if (problem !== undefined) throw new Error(problem);
            trial.clearedAt = scope.ports.clock.now().getTime();
        },
    };
}

/** Reverts every fault, even if one host is unreachable. Returns why some have not worked as planned. */
async function clearFaults(trial: Trial, { ports, settings, progress }: Scope<DrillContext>): Promise<string[]> {
    const clearOn = async (host: string, { drill, isolatedUntil = 0 }: PlacedFault): Promise<string[]> => {
        const seconds = Math.max(0, Math.ceil((isolatedUntil - ports.clock.now().getTime()) / 1000));
        if (seconds > 0) progress.report(`${host} stays isolated for another ${seconds} s`);
        const { text } = await until({
            what: `${host} to be reachable over SSH`,
            deadline: settings.recoverTimeout.plus(Duration.seconds(seconds)),
            clock: ports.clock,
            observe: () =>
                ports.faults.clear(host).then(
                    (outcome) => ({ isClear: true, text: outcome }),
                    (error: unknown) => ({ isClear: false, text: errorLine(error) }),
                ),
            satisfied: ({ isClear }) => isClear,
            describe: (seen) => seen.text,
        });
        if (text === (drill.fault.kind === "reset" ? "rebooted" : "injected")) return [];
        if (text === "stopped")
            return [`the fault on ${host} stopped early; read \`journalctl -u ${FAULT_UNIT}\` there`];
        return [text === "rebooted" ? "the host rebooted during the fault" : `the fault did not take effect: ${text}`];
    };
    const stopOverload = async (): Promise<string[]> => {
        trial.overload = await trial.stopOverload?.();
        return trial.overload?.served === 0 ? [`the overload did not take effect: ${trial.overload.lastError}`] : [];
    };
    const clearing = [
        stopOverload(),
        ...trial.faults.flatMap((fault) => fault.hosts.map((host) => clearOn(host, fault))),
    ];
    await Promise.allSettled(clearing);
    return (await Promise.all(clearing)).flat();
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
                trial.alerts?.poll();
                // Leaders renew their Leases every few seconds, so check them only after that time. That wait does not
                // count as recovery time.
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
            await finishAlerts(trial, scope);
        },
    };
}

/**
 * Waits for the trial's alerts to resolve. The next drill may require the same alert, and counts it only if it starts
 * to fire again.
 */
async function finishAlerts({ alerts }: Trial, { ports, settings, progress }: Scope<DrillContext>): Promise<void> {
    if (alerts === undefined) return;
    await untilOrLast({
        deadline: settings.recoverTimeout,
        interval: ALERT_POLL,
        clock: ports.clock,
        observe: () => alerts.read(),
        satisfied: () => settings.requireAlert === undefined || !alerts.isFiring,
        describe: () => `alerts to resolve: ${printable(alerts.names.join(", "))}`,
        report: (line) => progress.report(line),
    });
    if (alerts.error !== "") progress.warn(`the list of alerts may be incomplete: ${alerts.error}`);
}

/** Returns a function that names the pods and workloads of these hosts that are less healthy than they are now. */
async function watchPods(
    hosts: readonly string[],
    { inventory, ports }: DrillContext,
): Promise<() => Promise<string[]>> {
    const nodes = inventoryNodes(inventory)
        .map(({ name }) => name)
        .filter((name) => hosts.includes(name));
    const [faults, pods] = await Promise.all([podFaults(ports, nodes), evictable(ports.reads, nodes)]);
    const { ready, unready } = baselineOf(faults);
    const workloads = pods.map(({ namespace, owner }) => ({
        namespace,
        owner,
        readyBefore: ready[ownerKey({ namespace, owner })],
    }));
    return async () => {
        const own = nodes.map((name) => ports.nodes.unreadyLocalPods(name, undefined, unready[name]));
        return (await Promise.all([...own, unsettled(ports.reads, workloads)])).flat();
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
    // Require at most two ready endpoints, because an autoscaler may have scaled the application down meanwhile.
    const wanted = Math.min(2, before?.application?.nodes.length ?? 0);
    const ready = facts.application?.nodes.length ?? 0;
    const replicas = ready < wanted ? [`Service ${before?.application?.service} has ${ready} ready endpoints`] : [];
    return [...drillBlockers(facts, []), ...pods, ...replicas];
}
