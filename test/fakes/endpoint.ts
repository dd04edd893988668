import type { Remote } from "../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../maintenance/base/clock";
import { controlAll } from "../../maintenance/endpoints/balancer";
import { endpointPorts } from "../../maintenance/endpoints/endpoint";
import { openHook } from "../../maintenance/endpoints/hook/hook";
import type { ClusterInventory } from "../../model/inventory";

/** The real control of an inventory's load balancers. */
export function openBalancerControl(remote: Remote, inventory: ClusterInventory) {
    return endpointPorts({ remote, inventory, clock: systemClock }).balancers;
}

/** The same of a hook alone. */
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
