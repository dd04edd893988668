import type { Duration } from "../../../model/duration";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import { openMachines } from "../power/powerControl";
import { readAdminAccess } from "../kubernetes/client/accessOverSsh";
import { openApiCaller } from "../kubernetes/client/apiCaller";
import { apiServers } from "../kubernetes/client/kubeconfig";
import { workloadFaults } from "../../drain/podFaults";
import { stopWaitingForNodes, waitForNodes } from "../kubernetes/bootTolerations";
import { infrastructurePods } from "../kubernetes/clusterWorkloads";
import { withSshFallback } from "../kubernetes/client/sshFallback";
import { exemptFromWebhooks, restoreWebhooks } from "../kubernetes/webhookExemptions";
import { inventoryHost } from "../ssh/inventoryHost";
import type { Remote, Tunnels } from "../ssh/remote";
import { systemClock } from "../../base/clock";
import { servingHosts } from "../../ports/recoveryPorts";
import type { ShutdownStore, WholeCluster } from "../../ports/wholeCluster";
import { openClusterPorts } from "./openClusterPorts";
import { openRecoveryPorts } from "./openRecoveryPorts";
import { freshReads } from "../kubernetes/client/freshReads";

/** Opens the real ports for a shutdown and a start. @param timeout for each request */
export function openWholeCluster(
    remote: Remote & Tunnels,
    inventory: ClusterInventory,
    record: ShutdownStore,
    timeout: Duration,
): WholeCluster {
    const recovery = openRecoveryPorts(remote, inventory, timeout);
    return {
        inventory,
        recovery,
        record,
        machines: openMachines(remote, inventory),
        async connect() {
            const [first] = await servingHosts(inventory, recovery);
            if (first === undefined) return undefined;
            const host = inventoryHost(inventory, first);
            const admin = await readAdminAccess(remote, host);
            const hosts = [...new Set([host, ...inventoryHosts(inventory, "control-plane")])];
            const access = { ...admin, dial: withSshFallback(admin.dial, { tunnels: remote, hosts }) };
            // Leave the endpoint out: its name may not resolve yet, and Kubespray's admin.conf names the loopback address.
            const api = openApiCaller(access, apiServers(access, { ...inventory, hosts }).slice(1), timeout);
            return (used) => ({
                ...openClusterPorts(
                    remote,
                    access,
                    { inventory: used, route: undefined, clock: systemClock, timeout },
                    api,
                ),
                infrastructurePods: () => infrastructurePods(api),
                workloadFaults: (nodes) => workloadFaults({ reads: freshReads(api), clock: systemClock }, nodes),
                exemptFromWebhooks: (node) => exemptFromWebhooks(api, node),
                restoreWebhooks: () => restoreWebhooks(api),
                waitForNodes: (nodes) => waitForNodes(api, nodes),
                stopWaitingForNodes: (down) => stopWaitingForNodes(api, down),
            });
        },
    };
}
