import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";

/** Until it was reset, the other balancers told it who has the virtual address: it would have taken that otherwise. */
export const forgetBalancer: Phase<HostScope> = {
    name: "forget-balancer",
    purpose: "traffic",
    title: ({ host }) => `remove ${host.name} from the other load balancers' peers`,
    run: ({ host, ports }) => ports.virtualAddress.forget(host.name),
};
