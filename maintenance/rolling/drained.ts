import { type ClusterInventory, inService } from "../../model/inventory";
import { StoredFormatError } from "../../model/storedFormat";
import { RefusedError } from "../base/errors";
import { drainOf, type DrainRecord, markDrained } from "../ports/drains";
import type { Plan } from "../engine/plan";
import type { MaintenanceCluster } from "../engine/session";
import { drainedPeerFindings } from "./preflight/drainedHosts";
import { refuseProblems } from "./preflight/preflight";

/** Which hosts `quorate drain` has taken out of service. */
export async function readDrains(cluster: MaintenanceCluster): Promise<DrainRecord> {
    return cluster.ports(undefined, () => undefined).drains.read();
}

/**
 * Reads the drained hosts for a command that also works without the API. Without the API, a drained host counts as
 * failed.
 */
export function knownDrains(cluster: MaintenanceCluster): Promise<DrainRecord> {
    return readDrains(cluster).catch((error: unknown) => {
        if (error instanceof StoredFormatError) throw error;
        return {};
    });
}

/** Whether the operator has named exactly one host, and that host is drained. */
export function namesDrainedHost(named: readonly string[], record: DrainRecord): boolean {
    return new Set(named).size === 1 && named.every((host) => Object.hasOwn(record, host));
}

/** The cluster without its drained hosts. @param kept those that the run itself drains or returns */
export function withoutDrained(
    fullCluster: MaintenanceCluster,
    record: DrainRecord,
    kept: readonly string[] = [],
): MaintenanceCluster {
    const others = Object.fromEntries(Object.entries(record).filter(([host]) => !kept.includes(host)));
    const inventory = inService(markDrained(fullCluster.inventory, others));
    if (inventory.drained === undefined) return fullCluster;
    // The load balancers in service, with the drained hosts still in their backends.
    const loadBalancers = fullCluster.inventory.loadBalancers.filter(({ host }) => !drainOf(inventory, host));
    return {
        ...fullCluster,
        inventory,
        ports(route, warn, used = inventory) {
            const ports = fullCluster.ports(route, warn, used);
            const withdraw = async (): Promise<void> => {
                const { balancers } = fullCluster.ports(route, warn, { ...fullCluster.inventory, loadBalancers });
                for (const { name, role, ingress } of fullCluster.inventory.hosts.filter((each) =>
                    drainOf(inventory, each.name),
                )) {
                    if (ingress) await balancers.setIngress(name, "maint");
                    if (role === "control-plane") await balancers.setApi(name, "drain");
                }
            };
            return { ...ports, drains: { ...ports.drains, withdraw } };
        },
    };
}

/** @throws RefusedError if the cluster cannot afford a plan while its drained hosts are away */
export function refuseWhileDrained(noun: string, plan: Plan, inventory: ClusterInventory): void {
    refuseProblems(noun, drainedPeerFindings({ plan, inventory }));
}

/** For a plan that was made before the lock was taken. @throws RefusedError */
export async function refuseChangedDrains(
    noun: string,
    planned: DrainRecord,
    cluster: MaintenanceCluster,
): Promise<void> {
    const now = await readDrains(cluster);
    const changed = Object.keys({ ...planned, ...now }).filter((host) => planned[host]?.runId !== now[host]?.runId);
    const found = changed.map((host) => `${host} was drained or returned to service since the plan was made`);
    if (found.length > 0) throw new RefusedError(noun, found, "nothing was changed; run again");
}
