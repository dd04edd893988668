import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";

/**
 * Removes a load balancer from the others' VRRP peers. This waits until it is reset: without their advertisements, it
 * would have claimed the VIP.
 */
export const forgetBalancer: Phase<HostScope> = {
    name: "forget-balancer",
    purpose: "traffic",
    title: ({ host }) => `remove ${host.name} from the other load balancers' peers`,
    run: ({ host, ports }) => ports.virtualAddress.forget(host.name),
};
