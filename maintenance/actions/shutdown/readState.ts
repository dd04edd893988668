import { type ClusterInventory, inService } from "../../../model/inventory";
import { UnreachableError } from "../../adapters/ssh/remote";
import { errorLine, LockHeldError, RefusedError } from "../../base/errors";
import { isOwnMachine } from "../../base/machineName";
import { shortList } from "../../base/shortList";
import { withoutName } from "../../base/withoutName";
import { baselineOf } from "../../ports/runBaseline";
import type { RunningCluster, ShutdownRecord, WholeCluster } from "../../ports/wholeCluster";
import { distributionOf } from "../../ports/distributions/distribution";
import { seemsLive } from "../../engine/lock/lease";
import { findingLines } from "../../base/check";
import { consentAdvice, type LossFinding } from "../../drain/checks/losses";
import { queryEach } from "../../base/concurrently";
import { readDownServers } from "../../checks/facts/disruption/readDownServers";
import { summary } from "../../phases/waits";
import { runningNodes } from "./deletePods";
import { readPodOrder } from "./podOrder";
import { isServer, outOfServiceHosts } from "./shared";
import type { ShutdownSettings } from "./shutdownContext";

// What a shutdown finds before it plans.

/** Runs a query for the plan. If it fails or takes too long, the plan has a warning instead of its result. */
export type Optional = <T>(what: string, query: () => Promise<T>) => Promise<T | undefined>;

/** Sorts the hosts by whether they respond. */
export async function readHosts({ inventory, machines }: WholeCluster) {
    const problems: string[] = [];
    const unreachable: string[] = [];
    const bootIds = await Promise.all(
        inventory.hosts.map(({ name }) =>
            machines.bootId(name).catch((error: unknown) => {
                if (error instanceof UnreachableError) unreachable.push(name);
                else problems.push(`${name} cannot be shut down: ${withoutName(errorLine(error), name)}`);
            }),
        ),
    );
    const hosts: Record<keyof ShutdownSettings["hosts"], string[]> = { workers: [], servers: [], own: [] };
    for (const [index, host] of inventory.hosts.entries()) {
        const bootId = bootIds[index];
        if (bootId === undefined) continue;
        const group = isOwnMachine(bootId) ? "own" : isServer(inventory, host) ? "servers" : "workers";
        hosts[group].push(host.name);
    }
    return { hosts, problems, unreachable: unreachable.sort() };
}

/** @throws LockHeldError while another run renews the Lease */
export async function refuseLiveRun({ lease }: RunningCluster): Promise<void> {
    const record = await lease.read().catch(() => undefined);
    if (record === undefined || !seemsLive(record)) return;
    const next = "wait for that run, or interrupt it; if the power is about to fail, pass --deadline";
    throw new LockHeldError(record.holder, record.acquiredAt, next);
}

/** What happens to such pods after a "yes", or with a deadline. */
export const RISK = "their pods stay on their nodes, and survive if those come up during `quorate start`";

/**
 * Refuses a shutdown that may destroy what nobody has given up. Graceful node shutdown deletes a pod's emptyDirs, and
 * Kubernetes deletes the pods of a node that stays off.
 * @param losses undefined if the pods could not be checked
 * @throws RefusedError
 */
export function refuseLosses(inventory: ClusterInventory, losses: readonly LossFinding[] | undefined): void {
    if (losses?.length === 0) return;
    const seen = losses ? findingLines(losses) : ["its pods could not be checked for local data"];
    const next = [
        consentAdvice(losses ?? [], inventory, false),
        `to take the risk, answer "yes" at the prompt, or pass --deadline: ${RISK}`,
    ];
    throw new RefusedError("shutdown", seen, next.filter(Boolean).join("\n"), "list");
}

/** What the API knows; undefined if even the nodes cannot be read. */
export async function readCluster(
    inventory: ClusterInventory,
    connected: (inventory: ClusterInventory) => RunningCluster,
    hosts: ShutdownSettings["hosts"],
    optional: Optional,
) {
    const api = connected(inventory);
    const listed = await optional("the nodes cannot be read", () =>
        Promise.all([api.drains.read(), api.nodes.list({ withRequests: false })]),
    );
    if (listed === undefined) return undefined;
    const [drains, nodes] = listed;
    const outOfService = [...outOfServiceHosts(inventory, drains, nodes).keys()];
    const running = runningNodes(hosts, nodes);
    const serving = connected(inService(inventory, outOfService));
    const [order, faults, downServers] = await Promise.all([
        optional("the pods cannot be read", () => readPodOrder(api, running, inventory)),
        optional("the workloads cannot be read", () => api.workloadFaults(running)),
        distributionOf(inventory).hasAvailabilityGaps
            ? optional("the load balancers cannot be read", async () =>
                  readDownServers(await serving.balancers.observe(), serving),
              )
            : undefined,
    ]);
    const foreign = nodes.map(({ name }) => name).filter((name) => !inventory.hosts.some((host) => host.name === name));
    const warnings = [
        ...(foreign.length > 0 ? [`these nodes are not among the hosts, and stay on: ${shortList(foreign)}`] : []),
        ...(faults?.length ? [`already unhealthy: ${summary([...new Set(faults.map(({ text }) => text))])}`] : []),
    ];
    const baseline = faults && { ...baselineOf(faults), ...(downServers && { downServers }) };
    return {
        outOfService: outOfService.filter((name) => !inventory.outOfService?.includes(name)),
        order,
        baseline,
        warnings,
    };
}

/** By host, what its fence agent reports, or why that has failed. */
export async function readPower({ inventory, machines }: WholeCluster): Promise<Partial<Record<string, string>>> {
    const withPower = inventory.hosts.filter(({ power }) => power !== undefined).map(({ name }) => name);
    const { answers, failed } = await queryEach(withPower, (host) => machines.status(host));
    return { ...answers, ...failed };
}

/** Names the hosts that a start could not turn on, while there is still time to fix that. */
export function byHandWarning(
    { hosts }: ClusterInventory,
    responding: readonly string[],
    power: Partial<Record<string, string>>,
): string[] {
    const without = hosts
        .filter((host) => host.power === undefined && responding.includes(host.name))
        .map(({ name }) => name);
    const reasons = responding.flatMap((host) => {
        const state = power[host] ?? "on";
        if (state === "off") return `the fence agent of ${host} reports that it is off, so it controls another machine`;
        return state === "on" ? [] : `${host}: ${state}`;
    });
    if (without.length > 0) reasons.unshift(`no power settings for ${shortList(without)}`);
    return reasons.length > 0 ? [`some hosts will have to be turned on by hand: ${summary(reasons)}`] : [];
}

/** The record of an earlier shutdown, unless it cannot be read. */
export function readSaved({ record }: WholeCluster, warnings: string[]): ShutdownRecord | undefined {
    try {
        return record.read();
    } catch (error) {
        return void warnings.push(`the record of the last shutdown is replaced: ${errorLine(error)}`);
    }
}

/** Adds a warning if not. */
export function canTakeSnapshot(inventory: ClusterInventory, warnings: string[]): boolean {
    const { snapshotPolicy, snapshotRecipients = [] } = inventory;
    const isSetUp = distributionOf(inventory).snapshots.areInstalled
        ? snapshotPolicy !== null
        : snapshotRecipients.length > 0;
    if (!isSetUp) warnings.push("no etcd snapshot is taken, because `snapshots.recipients` is not set");
    return isSetUp;
}
