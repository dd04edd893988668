import { ConfigError } from "../../model/configError";
import { type ClusterInventory, hasMember, inService, inventoryHosts } from "../../model/inventory";
import { inventoryHost } from "../adapters/ssh/inventoryHost";
import { withoutName } from "../base/withoutName";
import { suggestHost } from "../base/suggestHost";
import { deadHostAdvice } from "../checks/hostsReachable";
import type { ClusterPorts } from "../ports/clusterPorts";
import { drainedText, drainOf } from "../ports/drains";
import { queryEach } from "../base/concurrently";
import type { MaintenanceCluster } from "../engine/session";

/** The options for a cluster that is not entirely healthy. */
export interface Tolerance {
    /** Workers that this run skips, besides those of the stack. */
    readonly outOfService?: readonly string[] | undefined;
    /** Refuses what is otherwise a warning. */
    readonly strict?: boolean | undefined;
}

/** A worker that is down although it is not declared out of service. */
export interface DownWorker {
    readonly name: string;
    readonly isReachable: boolean;
    readonly why: string;
    /** What to do if it is dead; missing for a worker that is reachable. */
    readonly advice?: string;
}

/** The cluster without the workers that the stack or these names take out of service. */
export function withoutWorkers(cluster: MaintenanceCluster, names: readonly string[] = []): MaintenanceCluster {
    const inventory = inService(cluster.inventory, names);
    return { ...cluster, inventory, ports: (route, warn, used = inventory) => cluster.ports(route, warn, used) };
}

/** Removes the workers that `--out-of-service` names. @throws ConfigError for a name that is not a worker */
export function withoutDeclared(cluster: MaintenanceCluster, { outOfService = [] }: Tolerance): MaintenanceCluster {
    const { inventory } = cluster;
    const workers = [...inventoryHosts(inventory, "worker").map(({ name }) => name), ...(inventory.outOfService ?? [])];
    const message = (name: string): string => {
        const host = inventory.hosts.find((each) => each.name === name);
        const why = workers.includes(name)
            ? "has an etcd member, which counts toward quorum"
            : `is not a worker of ${inventory.clusterName}`;
        const next = host === undefined ? suggestHost(name, workers) : deadHostAdvice(host);
        return next === undefined ? why : `${why}; ${next}`;
    };
    const problems = outOfService
        .filter((name) => !workers.includes(name) || hasMember(inventory, name))
        .map((name) => ({ path: `--out-of-service ${name}`, message: message(name) }));
    if (problems.length > 0) throw new ConfigError("command line", problems);
    return withoutWorkers(cluster, outOfService);
}

/** The workers without an etcd member that are unreachable or not Ready. @throws when the API cannot be read */
export async function downWorkers(inventory: ClusterInventory, { hosts, nodes }: ClusterPorts): Promise<DownWorker[]> {
    const workers = inventoryHosts(inventory, "worker")
        .map(({ name }) => name)
        .filter((name) => !hasMember(inventory, name));
    const [{ failed }, listed] = await Promise.all([
        queryEach(workers, (name) => hosts.bootId(name)),
        nodes.list({ withRequests: false }),
    ]);
    const ready = new Set(listed.filter((node) => node.ready).map(({ name }) => name));
    return workers
        .filter((name) => name in failed || !ready.has(name))
        .map((name) => ({
            name,
            isReachable: !(name in failed),
            why: withoutName(failed[name] ?? "its node is not Ready", name),
            ...(name in failed && { advice: deadHostAdvice(inventoryHost(inventory, name)) }),
        }));
}

/** A warning for each worker that a run skips. */
export function skipWarnings(inventory: ClusterInventory, down: readonly DownWorker[] = []): string[] {
    return (inventory.outOfService ?? []).map((name) => {
        const drained = drainOf(inventory, name);
        const state = drained ? drainedText(drained) : "out of service";
        const { why, advice } = down.find((worker) => worker.name === name) ?? {};
        return `${name} is ${why === undefined ? state : `down (${why})`}: it is skipped, and counts for no capacity${advice ? `; ${advice}` : ""}`;
    });
}

/** Advice to append to a refusal; empty if no worker is down. */
export function skipAdvice(down: readonly DownWorker[]): string {
    const names = down.map(({ name }) => name).join();
    return names && `; to skip a worker that is in repair, pass --out-of-service ${names}`;
}
