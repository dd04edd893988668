import { hasApiServer, inService, inventoryHosts } from "../../../model/inventory";
import type { Io } from "../../base/io";
import { RefusedError } from "../../base/errors";
import type { DrainRecord } from "../../ports/drains";
import { namesDrainedHost, refuseChangedDrains, withoutDrained } from "../../rolling/drained";
import { downWorkers, skipWarnings, type Tolerance, withoutDeclared } from "../../rolling/outOfService";
import { transientJob } from "../../rolling/jobs";
import { refuseUnknownHosts } from "../../rolling/rolling";
import type { Job } from "../../engine/run";
import type { MaintenanceCluster, SshCluster } from "../../engine/session";
import { gatherDrift } from "../../checks/facts/gatherDrift";
import { queryEach } from "../../base/concurrently";
import { driftText } from "../../report/driftText";
import { noColours } from "../../report/paint";
import { RECONCILE, type ReconcileContext } from "./phases";
import { isDown, problemsOf } from "./problems";
import { COMMAND, repairSteps } from "./repair";

/** The options of `quorate reconcile`. */
export interface ReconcileRequest extends Tolerance {
    /** Empty means all hosts, and the cluster's objects. */
    readonly host: readonly string[];
}

/**
 * Repairs one host at a time: failing control planes, other failing hosts, healthy hosts, and healthy control planes last. Workers
 * that are declared out of service are skipped. So are drained hosts, unless one is the only host of the request.
 * @throws ConfigError for an unknown host
 */
export function reconcileJob(
    fullCluster: MaintenanceCluster,
    io: Io,
    request: ReconcileRequest,
    drains: DrainRecord = {},
): Job<ReconcileContext> {
    const drained = namesDrainedHost(request.host, drains) ? request.host : [];
    const cluster = withoutDeclared(withoutDrained(fullCluster, drains, drained), request);
    refuseUnknownHosts(request.host, cluster.inventory);
    return transientJob(cluster, COMMAND, io, async (clusterPorts) => {
        if (drained.length > 0) await refuseChangedDrains(RECONCILE.noun, drains, fullCluster);
        const ports = { ...clusterPorts, drift: cluster.recovery.drift, restore: cluster.recovery.restore };
        const failed = request.strict ? [] : await downWorkers(cluster.inventory, ports).catch(() => []);
        const unreachable = failed
            .filter(({ name, isReachable }) => !isReachable && !request.host.includes(name))
            .map(({ name }) => name);
        const found = await gatherDrift(inService(cluster.inventory, unreachable), ports, request.host);
        // Drift may be why a worker is down. Any other worker that is down must not hold up the repairs.
        const isRepaired = (name: string): boolean =>
            found.drift.some(({ host, step }) => host === name && step !== null);
        const inventory = inService(
            cluster.inventory,
            failed.map(({ name }) => name).filter((name) => !isRepaired(name)),
        );
        skipWarnings(inventory, failed).forEach((warning) => io.stderr.write(`quorate: warning: ${warning}\n`));
        const problems = await problemsOf({ inventory, ports });
        const drift = found.drift.filter(({ step }) => step !== null);
        const manual = found.drift.filter(({ step }) => step === null).map(({ name, summary }) => `${name} ${summary}`);
        const left = [...found.unknown, ...manual];
        const withdrawn = (await withdrawnHosts(cluster)).filter((host) => !drained.includes(host));
        if (drift.length === 0 && withdrawn.length === 0 && left.length > 0)
            throw new RefusedError("reconcile", left, "nothing was changed");
        left.forEach((why) => io.stderr.write(`quorate: warning: not repaired: ${why}\n`));
        const drifted = [...new Set(drift.map(({ host }) => host))];
        const down = drifted.filter((host) => drained.includes(host) || isDown(host, problems, drift));
        // Failing control planes go first, because their failure also shows as a problem of every load balancer.
        const rank = (host: string) => (down.includes(host) ? -1 : 1) * (hasApiServer(inventory, host) ? 2 : 1);
        const hosts = drifted.toSorted((a, b) => rank(a) - rank(b));
        const cleanUp = withdrawn.length === 0 ? [] : [{ sequence: "clean-up", hosts: withdrawn }];
        const repairs = `${driftText(drift, noColours)}\nWould repair this, one host at a time: ${hosts.join(", ")}`;
        const lines = [
            ...withdrawn.map((host) => `Would return ${host} to API rotation; an interrupted run has taken it out.`),
            hosts.length === 0 ? "No drift; nothing to repair." : repairs,
        ];
        return {
            action: RECONCILE,
            context: { inventory, ports, settings: { drift, hosts, down, drained } },
            plan: { steps: [...cleanUp, ...repairSteps(hosts, drift)] },
            text: lines.join("\n"),
            data: { hosts, drift },
        };
    });
}

/** The control planes that an interrupted run has left out of API rotation. */
async function withdrawnHosts({ inventory, recovery }: SshCluster): Promise<string[]> {
    const names = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    const { answers } = await queryEach(names, (name) => recovery.restore.storedState(name));
    return names.filter((name) => answers[name]?.isDrained);
}
