import type { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { onlyOwner } from "../cluster/address";
import type { LaneSources } from "../cluster/laneSources";
import { systemClock } from "../base/clock";
import { openEtcd } from "../adapters/etcd/etcdctl";
import { openApiCaller } from "../adapters/kubernetes/apiCaller";
import { openEtcdLeader } from "../adapters/etcd/etcdLeader";
import type { ClusterAccess } from "../adapters/kubernetes/kubeconfig";
import { nodeStates } from "../adapters/kubernetes/nodeStates";
import { apiServers } from "../adapters/kubernetes/apiUrls";
import type { Remote } from "../adapters/ssh/remote";
import { endpointPorts } from "../endpoints/endpoint";

/**
 * Opens the sources of the availability report's lanes, over the run's connections.
 * @param timeout for each Kubernetes API request
 */
export function openLaneSources(
    remote: Remote,
    access: ClusterAccess,
    inventory: ClusterInventory,
    timeout: Duration,
): LaneSources {
    const { balancers, virtualAddress } = endpointPorts({ remote, inventory, clock: systemClock });
    const api = openApiCaller(access, apiServers(access, inventory), timeout);
    return {
        balancers: () => balancers.observe(),
        addressOwner: async () => onlyOwner(await virtualAddress.owners()),
        etcdLeader: openEtcdLeader(openEtcd(remote), inventory),
        nodeStates: () => nodeStates(api),
    };
}
