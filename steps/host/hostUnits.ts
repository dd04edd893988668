import { layoutOf } from "../../model/hostLayout";
import { isNode } from "../../model/hosts";
import { balancerUnits, type ClusterInventory, type InventoryHost } from "../../model/inventory";
import { ETCD_UNIT } from "../etcd/etcdUnit";
import { LOCAL_BALANCER_UNIT } from "../localBalancer/localBalancerUnit";
import { profileOf } from "../hostProfile";

/** The unit of an etcd member on this host; undefined where members are static pods. */
export function memberUnit(
    { etcd }: Pick<ClusterInventory, "etcd">,
    host: Pick<InventoryHost, "layout">,
): string | undefined {
    if (!profileOf(host).hasManagedMember) return layoutOf(host).etcdUnit;
    return etcd.topology === "external" ? ETCD_UNIT : undefined;
}

/** systemd units that must be active on a host, by what it runs. */
export function unitsOf(inventory: ClusterInventory, host: InventoryHost): readonly string[] {
    const isMember = inventory.etcd.members.some((member) => member.host === host.name);
    const etcd = isMember ? memberUnit(inventory, host) : undefined;
    // kubeadm's external etcd is a static pod of a kubelet that is not a node.
    const hasKubelet = isNode(host) || (isMember && etcd === undefined);
    return [
        ...balancerUnits(inventory.loadBalancers.find((balancer) => balancer.host === host.name)),
        ...(etcd === undefined ? [] : [etcd]),
        ...(hasKubelet ? [layoutOf(host).runtimeUnit, "kubelet"] : []),
        ...(isNode(host) && inventory.endpoint.localBalancerPort !== undefined ? [LOCAL_BALANCER_UNIT] : []),
    ];
}
