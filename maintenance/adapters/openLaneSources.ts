import type { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { onlyOwner } from "../cluster/address";
import type { LaneSources } from "../cluster/laneSources";
import { systemClock } from "../base/clock";
import { openEtcd } from "./etcd/etcdctl";
import { openApiCaller } from "./kubernetes/apiCaller";
import { openEtcdLeader } from "./etcd/etcdLeader";
import type { ClusterAccess } from "./kubernetes/kubeconfig";
import { nodeStates } from "./kubernetes/nodeStates";
import { apiServers } from "./kubernetes/apiUrls";
import type { Remote } from "./ssh/remote";
import { endpointPorts } from "../endpoints/endpoint";

/** The real thing, over the connections of the run. @param timeout bound of each request to the Kubernetes API */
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
