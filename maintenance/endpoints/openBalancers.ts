import type { ClusterInventory } from "../../model/inventory";
import type { BalancerControl } from "../cluster/balancers";
import { openBalancerControl } from "./haproxy/balancerControl";
import { openHookControl } from "./hook/hookControl";
import { openPoundControl } from "./pound/poundControl";
import type { Remote } from "../adapters/ssh/remote";

/** What passes connections on: the cluster's load balancers, or the user's own where a hook speaks for it. */
export function openBalancers(remote: Remote, inventory: ClusterInventory): BalancerControl {
    const { balancerHook, loadBalancers } = inventory;
    if (balancerHook !== undefined) return openHookControl(balancerHook);
    const open = loadBalancers.some(({ kind }) => kind === "pound") ? openPoundControl : openBalancerControl;
    return open(remote, inventory);
}
