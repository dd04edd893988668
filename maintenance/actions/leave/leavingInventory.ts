import { inService, inventoryBalancers, type ClusterInventory } from "../../../model/inventory";
import type { HostLeaveRequest } from "../../../model/leaveRequest";
import { memberOn } from "../../../steps/cluster/inventory";

/**
 * The inventory that the last `pulumi up` stored in the cluster, plus the host that is being removed. That host is in
 * it only while it is being replaced; otherwise load balancers send it no traffic. All load balancers have the same
 * settings and run on hosts of one role. Other workers that are out of service are left out.
 */
export function leavingInventory(
    stored: ClusterInventory,
    { host, cluster, successor, disposable }: HostLeaveRequest,
): ClusterInventory {
    const recorded = inService(stored);
    const [balancer] = recorded.loadBalancers;
    const hadMember = host.role === (recorded.etcd.topology === "external" ? "etcd" : "control-plane");
    const isBalancer = inventoryBalancers(recorded).some(({ role }) => role === host.role);
    const ingress = recorded.hosts.some((each) => each.name === host.name && each.ingress);
    return {
        ...recorded,
        ...(recorded.outOfService && { outOfService: recorded.outOfService.filter((name) => name !== host.name) }),
        ...(successor && { disposable }),
        // Taken from the request: the ownership markers of earlier versions have no cluster ID.
        foundingId: cluster?.foundingId,
        hosts: [...recorded.hosts.filter(({ name }) => name !== host.name), { ...host, ingress }],
        loadBalancers: [
            ...recorded.loadBalancers.filter((other) => other.host !== host.name),
            ...(balancer !== undefined && isBalancer ? [{ ...balancer, host: host.name }] : []),
        ],
        etcd: {
            ...recorded.etcd,
            members: [
                ...recorded.etcd.members.filter((other) => other.host !== host.name),
                ...(hadMember ? [memberOn(host)] : []),
            ],
        },
    };
}
