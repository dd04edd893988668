import type { Phase } from "../../base/phase";
import { electsServiceAddresses } from "../../adapters/loadBalancers/design";
import type { HostScope } from "../hostScope";

/** kube-vip ignores cordons and the exclusion label. There is nothing to undo: the node remains a candidate. */
export const moveServiceAddresses: Phase<HostScope> = {
    name: "move-service-addresses",
    purpose: "traffic",
    title: ({ host }) => `move kube-vip's Service addresses away from ${host.name}`,
    shouldRun: ({ inventory }) => electsServiceAddresses(inventory),
    run: ({ host, ports, progress }) => ports.virtualAddress.moveServices(host.name, (line) => progress.report(line)),
};
