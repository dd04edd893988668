import type { Remote } from "../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../maintenance/base/clock";
import { controlAll } from "../../maintenance/adapters/loadBalancers/balancer";
import { endpointPorts } from "../../maintenance/adapters/loadBalancers/endpoint";
import { openHook } from "../../maintenance/adapters/loadBalancers/hook/hook";
import { type ClusterInventory, parseInventory } from "../../model/inventory";
import { balancerInventory, balancersSchema, type FileKeepalived } from "../../model/clusterFileBalancers";
import { kubeadmInventory } from "./kubeadmCluster";

/** The real control of an inventory's load balancers. */
export function openBalancerControl(remote: Remote, inventory: ClusterInventory) {
    return endpointPorts({ remote, inventory, clock: systemClock }).balancers;
}

/** The real control of a load balancer hook. */
export function openHookControl(...options: Parameters<typeof openHook>) {
    return controlAll([openHook(...options)]);
}

/** The real control of an inventory's VIP. */
export function openVirtualAddress(
    remote: Remote,
    inventory: ClusterInventory,
    clock = systemClock,
    warn = (_line: string) => {},
) {
    return endpointPorts({ remote, inventory, clock, warn }).virtualAddress;
}

/** A kubeadm cluster with these `balancers` in its file, and no separate load balancer hosts. */
export function inventoryBehind(balancers: unknown): ClusterInventory {
    const sample = kubeadmInventory();
    const hosts = sample.hosts
        .filter(({ role }) => role !== "load-balancer")
        .map((host) => ({ ...host, ingress: false }));
    const { endpoint, ...rest } = balancerInventory(balancersSchema.parse(balancers), hosts);
    return parseInventory({ ...sample, ...rest, hosts, endpoint: { ...sample.endpoint, ...endpoint } });
}

/** The sample inventory with keepalived on its control planes. */
export function keepalivedInventory(entry: Partial<FileKeepalived> = {}): ClusterInventory {
    return inventoryBehind({
        keepalived: [{ hosts: ["cp1", "cp2", "cp3"], unit: "keepalived", advertIntervalMs: 1000, ...entry }],
    });
}
