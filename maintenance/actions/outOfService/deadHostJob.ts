import { ConfigError } from "../../../model/configError";
import { isNode } from "../../../model/hosts";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import type { Io } from "../../base/io";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { DrainRecord } from "../../ports/drains";
import { parseHolder } from "../../ports/runStore";
import type { Report } from "../../ports/report";
import { remediesFor } from "../../ports/distributions/distribution";
import type { Guard, PlanRun } from "../../engine/action";
import { hostsInProgress } from "../../engine/journal/mirroredJournal";
import type { Job, Proposal } from "../../engine/run";
import type { MaintenanceCluster } from "../../engine/session";
import type { RollingContext } from "../../phases/hostScope";
import type { RunSettings } from "../../phases/runSettings";
import { withoutDrained } from "../../rolling/drained";
import { drainSettings } from "../../rolling/draining";
import { guardedPorts } from "../../rolling/guardedPorts";
import { transientJob } from "../../rolling/jobs";
import { withoutDeclared } from "../../rolling/outOfService";
import { refuseUnknownHosts } from "../../rolling/rolling";
import type { HostRequest } from "./drain";

/** The options that `quorate fence` and `quorate repair` share. */
export interface DeadHostRequest extends HostRequest {
    readonly unattended?: boolean;
    /** The operator has turned the host off. */
    readonly isOff?: boolean;
    /** The operator has checked by other means that the unverified power settings control the host. */
    readonly acceptUnverifiedPower?: boolean;
}

/** The cluster state from which the job for a dead host is planned. */
export interface DeadHost {
    /** The cluster with this host, and without the others that are out of service. */
    readonly serving: MaintenanceCluster;
    readonly drains: DrainRecord;
    readonly settings: RunSettings;
    /** The ID of the unfinished run that has taken this host out of service, if any. */
    readonly stoppedRun: string | undefined;
    readonly warn: Report;
    readonly report: Report;
}

/**
 * A job without a journal. An operator's job borrows the lock from a stopped run, because this host may be why that run stopped.
 * @throws ConfigError for an unknown host
 */
export function deadHostJob<C extends RollingContext>(
    fullCluster: MaintenanceCluster,
    command: string,
    name: string,
    request: DeadHostRequest,
    io: Io,
    propose: (found: DeadHost) => Promise<Proposal<C>>,
): Job<C> {
    refuseDeclaredOut(fullCluster, name);
    const cluster = withoutDeclared(fullCluster, request);
    refuseUnknownHosts([name], cluster.inventory);
    const warn = (line: string) => void io.stderr.write(`quorate: warning: ${line}\n`);
    const settings = { ...drainSettings(request), sigtermDelay: undefined };
    // Only the lock checks use this inventory. Leave the dead host out, or they would wait for its timeout.
    const others = { ...cluster.inventory, hosts: cluster.inventory.hosts.filter((host) => host.name !== name) };
    const job = transientJob<C>({ ...cluster, inventory: others }, command, io, async (ports, report) => {
        const drains = await ports.drains.read();
        const serving = withoutDrained(cluster, drains, [name]);
        const stoppedRun = await stoppedRunOn(name, isNode(inventoryHost(cluster.inventory, name)), ports);
        return propose({ serving, drains, settings, stoppedRun, warn, report });
    });
    return request.unattended || job.lock.kind !== "transient" ? job : { ...job, lock: { ...job.lock, borrows: true } };
}

/** @throws ConfigError if the stack or cluster file declares the host out of service */
export function refuseDeclaredOut({ inventory }: MaintenanceCluster, host: string): void {
    if (!inventory.outOfService?.includes(host)) return;
    const edit = remediesFor(inventory).editKey("remove its `outOfService` key");
    throw new ConfigError("command line", [{ path: host, message: `is declared out of service; first ${edit}` }]);
}

/** Wraps a run's ports so that each change first verifies the cluster lock. */
export function withGuardedPorts<C extends RollingContext>(run: PlanRun<C>, guard: Guard): PlanRun<C> {
    return { ...run, ports: guardedPorts(run.ports, guard) };
}

async function stoppedRunOn(name: string, hasNode: boolean, ports: ClusterPorts): Promise<string | undefined> {
    const [lease, status] = await Promise.all([ports.lease.read(), ports.mirror.read()]);
    const { runId, hosts } = hostsInProgress(status);
    const hasLock = [lease?.holder, lease?.lender].some((holder) => parseHolder(holder ?? "")?.runId === runId);
    if (!hasLock || !hosts.includes(name)) return undefined;
    return !hasNode || (await ports.nodes.node(name))?.cordonedByRun === runId ? runId : undefined;
}
