import type { ClusterPorts } from "../../ports/clusterPorts";
import type { AvailabilityGap } from "../../ports/gaps";
import { type Balancer, controlAll } from "./balancer";
import type { EndpointContext } from "./context";
import { vipOf } from "./design";
import { withForwarding } from "./forwarding";
import { availabilityGaps } from "./gaps/availabilityGaps";
import { openHaproxy } from "./haproxy/haproxy";
import { openHook } from "./hook/hook";
import { openExistingKeepalived } from "./keepalived/existingKeepalived";
import { openManagedKeepalived } from "./keepalived/managedKeepalived";
import { openKubeVip } from "./kubeVip/kubeVip";
import { moveServiceAddresses } from "./kubeVip/serviceLeases";
import { openPound } from "./pound/pound";
import { unservedByBalancer } from "./unserved";
import type { Vip } from "./vip";

/** Everything between clients and the cluster's servers. */
interface Endpoint {
    readonly balancers: readonly Balancer[];
    readonly vip: Vip | undefined;
    gaps(): Promise<AvailabilityGap[]>;
}

function openEndpoint(context: EndpointContext): Endpoint {
    const { remote, inventory, clock } = context;
    const { loadBalancers, balancerHook } = inventory;
    const onHosts = loadBalancers
        .filter((each) => each.kind !== "keepalived")
        .map((each) => (each.kind === "pound" ? openPound(context, each) : openHaproxy(context, each)));
    const isExisting = loadBalancers.some(({ kind }) => kind === "hand-written" || kind === "keepalived");
    const openKeepalived = isExisting ? openExistingKeepalived : openManagedKeepalived;
    return {
        balancers: [...onHosts, ...(balancerHook ? [openHook(balancerHook, { clock })] : [])],
        vip: vipOf(inventory) && (inventory.endpoint.kind === "kube-vip" ? openKubeVip : openKeepalived)(context),
        gaps: () => availabilityGaps(remote, inventory),
    };
}

/** The cluster's endpoint, as checks and phases use it. */
export function endpointPorts(context: EndpointContext): Pick<ClusterPorts, "balancers" | "virtualAddress"> {
    const { balancers, vip, gaps } = openEndpoint(context);
    const control = controlAll(balancers);
    return {
        balancers: { ...control, gaps, unserved: (host, down) => unservedByBalancer(context, control, host, down) },
        virtualAddress: {
            ...withForwarding(vip, context),
            moveServices: (host, report) => moveServiceAddresses(context, host, report),
        },
    };
}
