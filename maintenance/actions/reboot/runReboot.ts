import { inventoryNodes } from "../../../model/inventory";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import { beginRun } from "../../command/beginRun";
import type { Io } from "../../base/io";
import { withCluster, type MaintenanceCluster } from "../../command/maintenanceCluster";
import { planOrRefuse } from "../../command/planOrRefuse";
import { refuseUnknownHosts } from "../../command/refuseUnknownHosts";
import { gatherTakeOutFacts } from "../../facts/takeOut/gatherTakeOutFacts";
import type { RunPlan } from "../../engine/plan";
import type { RunSettings } from "../../engine/settings";
import { settleBefore } from "../../engine/settleBefore";
import { withoutInlining } from "../../base/withoutInlining";
import { planReboot } from "./planReboot";
import { REBOOT } from "./reboot";
import type { RebootOptions } from "./rebootOptions";

/**
 * Plans and carries out a rolling reboot; returns the exit status.
 * @throws ConfigError, RefusedError, LockHeldError
 * @throws InterruptedError for a signal before anything was changed
 */
export function runReboot(options: RebootOptions, io: Io): Promise<number> {
    return withCluster(options, io, (cluster) => rebootCluster(cluster, options, io));
}

/** The same on a cluster that is open. */
export async function rebootCluster(cluster: MaintenanceCluster, options: RebootOptions, io: Io): Promise<number> {
    refuseUnknownHosts(options, cluster);
    const makePlan = (ports: ClusterPorts, runId: string) =>
        withoutInlining(() => plan(cluster, ports, options, runId, io));
    return beginRun(cluster, { action: REBOOT, settings: settingsOf(options), makePlan }, options, io);
}

async function plan(
    { inventory }: MaintenanceCluster,
    ports: ClusterPorts,
    options: RebootOptions,
    runId: string,
    io: Io,
): Promise<RunPlan> {
    const { host, role, onlyRequired, maxParallelWorkers, policy, surge } = options;
    const names = inventory.hosts.map(({ name }) => name);
    const nodes = inventoryNodes(inventory).map(({ name }) => name);
    const report = (line: string) => io.stderr.write(`quorate: waiting: ${line}\n`);
    const wanted = {
        drained: host.length === 0 ? nodes : nodes.filter((name) => host.includes(name)),
        sentinelOf: onlyRequired ? names : [],
        underWay: [],
        beforePlan: { report },
    };
    const gather = () => gatherTakeOutFacts(inventory, { ...ports, ...ports.survey?.() }, wanted);
    const facts = await settleBefore(gather, ports, report);
    const selection = { hosts: host, roles: role, onlyRequired };
    const planned = planReboot(facts, { selection, maxParallelWorkers, policy, surge, runId });
    return planOrRefuse(REBOOT, planned, io);
}

function settingsOf(options: RebootOptions): RunSettings {
    const { policy, takeAddressBack, surge, window, hookBefore, hookAfter, ingressHost, ingressPath } = options;
    return {
        policy,
        takeAddressBack,
        surge,
        window,
        hookBefore,
        hookAfter,
        route:
            ingressPath === undefined && ingressHost === undefined
                ? undefined
                : { path: ingressPath ?? "/", hostHeader: ingressHost },
        deadlines: {
            sessions: options.sessionsTimeout,
            drain: options.drainTimeout,
            volumes: options.volumesTimeout,
            boot: options.bootTimeout,
            ready: options.readyTimeout,
        },
    };
}
