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
import { openBalancers } from "../endpoints/openBalancers";
import { apiServers } from "./kubernetes/apiUrls";
import type { Remote } from "./ssh/remote";
import { openVirtualAddress } from "../endpoints/keepalived/addressControl";

/** The real thing, over the connections of the run. @param timeout bound of each request to the Kubernetes API */
export function openLaneSources(
    remote: Remote,
    access: ClusterAccess,
    inventory: ClusterInventory,
    timeout: Duration,
): LaneSources {
    const balancers = openBalancers(remote, inventory);
    const address = openVirtualAddress(remote, inventory, systemClock, () => undefined);
    const api = openApiCaller(access, apiServers(access, inventory), timeout);
    return {
        balancers: () => balancers.observe(),
        addressOwner: async () => onlyOwner(await address.owners()),
        etcdLeader: openEtcdLeader(openEtcd(remote), inventory),
        nodeStates: () => nodeStates(api),
    };
}
