import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { onlyOwner } from "../../ports/address";
import type { LaneSources } from "../../ports/laneSources";
import { systemClock } from "../../base/clock";
import { openEtcd } from "../etcd/etcdctl";
import { openApiCaller } from "../kubernetes/client/apiCaller";
import { openEtcdLeader } from "../etcd/etcdLeader";
import type { ClusterAccess } from "../kubernetes/client/kubeconfig";
import { nodeStates } from "../kubernetes/nodeStates";
import { apiServers } from "../kubernetes/client/apiUrls";
import type { Remote } from "../ssh/remote";
import { endpointPorts } from "../loadBalancers/endpoint";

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
