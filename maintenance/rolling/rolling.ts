import { ConfigError } from "../../model/configError";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import { drainOf } from "../ports/drains";
import { type DisruptionFacts, zoneOrder } from "../ports/disruptionFacts";
import { refuseMissingHook } from "../adapters/loadBalancers/hook/refuseMissingHook";
import { systemClock } from "../base/clock";
import type { Io } from "../base/io";
import { runLocally } from "../base/localCommand";
import { shortList } from "../base/shortList";
import { windowOfRun } from "../base/window";
import { unknownHostAdvice } from "../base/suggestHost";
import { onlyOwner } from "../ports/address";
import type { RollingContext } from "../phases/hostScope";
import { laneQueries } from "../probe/observe/laneQueries";
import { observeLanes } from "../probe/observe/observer";
import { type Guard, type PlanRun, RESUME } from "../engine/action";
import type { Execution } from "../engine/execution";
import { guardedPorts } from "./guardedPorts";
import { withHooks } from "./hooks";
import { mirroredJournal } from "../engine/journal/mirroredJournal";
import { leaseRequest } from "../engine/lock/clusterLock";
import { withoutWorkers } from "./outOfService";
import { type PlanStep, subjectOf, withLast } from "../engine/plan";
import { type ActionWords } from "./planText";
import type { MaintenanceCluster } from "../engine/session";
import { readSettings, type RunSettings, writeSettings } from "../phases/runSettings";
import { type ScheduledAction, SCHEDULER } from "./scheduler";
import { outageJudge } from "./serviceOutages";
import { settleAfter } from "./settle";
import { STUCK_HOSTS } from "./stuckHosts";

/** An action that takes hosts out of service one batch at a time, under the Lease, and is resumed from its journal. */
export interface RollingAction extends ScheduledAction {
    readonly journal: NonNullable<ScheduledAction["journal"]> & { read(stored: unknown): RunSettings };
    readonly words: ActionWords;
    /** Whether the action may select drained hosts. Other actions skip them. */
    readonly takesDrainedHosts?: true;
}

/** Adds what all rolling actions share. */
export function rollingAction(
    action: Omit<RollingAction, "resumeCommand" | "journal"> & Partial<Pick<RollingAction, "journal">>,
): RollingAction {
    return {
        resumeCommand: RESUME,
        journal: { write: writeSettings, read: readSettings },
        equip: withFenceAndMirror,
        verify: settleAfter,
        outageJudge,
        scheduler: SCHEDULER,
        stuckHosts: STUCK_HOSTS,
        summary(outcome) {
            const { finished, left, retry } = action.words;
            if (outcome.kind !== "finished") {
                const hosts = shortList([...new Set(outcome.left.map(subjectOf))]);
                const advice = (hosts && retry?.(hosts)) || `\`${RESUME}\` continues`;
                const next = outcome.isForBudget ? "" : `; ${advice}`;
                const state = `nothing is left half done${hosts && `; ${left}: ${hosts}`}${next}`;
                // Lines to paste must stay as they are.
                return `${outcome.why}${outcome.why.includes("\n") ? "\n" : "; "}${state}`;
            }
            const skipped = outcome.skipped.length === 0 ? "" : `; skipped: ${outcome.skipped.join(", ")}`;
            const unhealthy = `; the cluster is not healthy afterwards: ${outcome.unhealthy}; see \`quorate status\``;
            const after = outcome.afterHosts === undefined ? "" : `; ${outcome.afterHosts}`;
            return `${finished}${skipped}${after}${outcome.unhealthy && unhealthy}`;
        },
        ...action,
    };
}

/** Fences the changes, hooks included, and mirrors the journal into the cluster. */
export function withFenceAndMirror(run: PlanRun, guard: Guard): PlanRun {
    const { hookBefore: before, hookAfter: after }: RunSettings = run.settings;
    const ports = guardedPorts(run.ports, guard);
    const runHook = runLocally((line) => run.reporter.line(line));
    return {
        ...run,
        ports,
        sequences: withHooks(run.sequences, { before, after }, (...hook) => guard(() => runHook(...hook))),
        journal: mirroredJournal(run.journal, ports.mirror, { runId: run.runId, startedAt: new Date().toISOString() }),
    };
}

/** What new and resumed rolling runs need of the cluster. @throws RefusedError when this machine lacks the load balancer hook */
export function openRolling(fullCluster: MaintenanceCluster, subject: string, settings: RunSettings, { stderr }: Io) {
    const cluster = withoutWorkers(fullCluster, settings.outOfService);
    const { inventory } = cluster;
    const warn = (line: string) => void stderr.write(`quorate: warning: ${line}\n`);
    const ports = cluster.ports(settings.route, warn);
    refuseMissingHook(subject, inventory);
    const lanes = lanesOf(cluster);
    const context: RollingContext = { inventory, ports, settings, tokenExpiry: cluster.tokenExpiry?.() };
    const window = settings.window === undefined ? undefined : windowOfRun(settings.window, warn);
    return { context, lanes, nodeEvents: cluster.nodeEvents?.(), window, lock: leaseRequest("lease", context), warn };
}

/** Observes the hosts for the report's timeline. */
export function lanesOf(cluster: MaintenanceCluster): Execution["lanes"] {
    return (write) => observeLanes(laneQueries(cluster.inventory, cluster.laneSources()), systemClock, write);
}

/**
 * A name may be an argument or the value of `--host`, so the error names no option.
 * @throws ConfigError naming every unknown host
 */
export function refuseUnknownHosts(wanted: readonly string[], inventory: ClusterInventory): void {
    const { hosts, clusterName, outOfService } = inventory;
    const names = hosts.map(({ name }) => name);
    const skipped = (name: string): string =>
        drainOf(inventory, name)
            ? `is drained; run \`quorate undrain ${name}\` first, or name another host; \`certs renew\` and \`reconcile\` accept it as their only host`
            : "is out of service; return it to service first, or name another host";
    const unknown = (name: string): string =>
        `is no host of ${clusterName}; ${unknownHostAdvice(name, names, outOfService)}`;
    const problems = wanted
        .filter((name) => !names.includes(name))
        .map((name) => ({ path: name, message: outOfService?.includes(name) ? skipped(name) : unknown(name) }));
    if (problems.length > 0) throw new ConfigError("command line", problems);
}

/** A step for each host of a role. The etcd leader and the VIP's owner come last, so that each moves once (TRAPS 3). */
export function oneByOne(
    hosts: readonly InventoryHost[],
    role: InventoryHost["role"],
    facts: Pick<DisruptionFacts, "etcd" | "addressOwners" | "inventory" | "nodes">,
): PlanStep[] {
    const { etcd, addressOwners } = facts;
    const names = hosts
        .filter((host) => host.role === role)
        .map(({ name }) => name)
        .sort(zoneOrder(facts));
    const leader = typeof etcd === "string" ? undefined : etcd.leader;
    return withLast(withLast(names, onlyOwner(addressOwners)), leader).map((name) => ({ role, hosts: [name] }));
}
