import type { ClusterInventory } from "../../model/inventory";
import type { HostReadings } from "../ports/hosts";
import { hostLocks, lockableHosts, servingHosts } from "../ports/recoveryPorts";
import type { Downtime } from "../engine/action";
import { acceptsOutage } from "../phases/acceptedDowntime";

/** The {@link Downtime} of a rolling action with these outages. */
export function rollingDowntime(outages: Downtime["outages"]): Downtime {
    return {
        outages,
        isAccepted: ({ settings }, outage) => acceptsOutage(settings, outage),
        async isApiDown({ inventory, ports: { hosts } }) {
            const [serving, locks, isConnected] = await Promise.all([
                servingHosts(inventory, hosts),
                hostLocks(lockableHosts(inventory), (name) => hosts.hostLock(name)),
                reachesCluster(inventory, hosts),
            ]);
            // If a host lock exists, the outage belongs to a restore or a recovery, and not to this run.
            return isConnected && serving.length === 0 && locks.length === 0;
        },
    };
}

/** How many hosts are probed: enough that some are up. */
const WITNESSES = 5;

/**
 * Distinguishes a host that is down from a machine that cannot reach the cluster. That is impossible with a single
 * host.
 */
async function reachesCluster({ hosts }: ClusterInventory, control: HostReadings): Promise<boolean> {
    if (hosts.length === 1) return true;
    const answers = hosts.slice(0, WITNESSES).map(async ({ name }) => control.bootId(name));
    return Promise.any(answers).then(
        () => true,
        () => false,
    );
}
