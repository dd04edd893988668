import type { BalancerControl } from "../../maintenance/cluster/balancers";
import type { HostControl } from "../../maintenance/cluster/hosts";
import type { NodeControl } from "../../maintenance/cluster/nodes";
import type { Clock } from "../../maintenance/base/clock";

/** The dependencies of a hand-written loop. */
export interface HandPorts {
    /** Runs kubectl as the cluster's administrator. @throws Error with its exit status and output */
    readonly kubectl: (args: readonly string[]) => Promise<void>;
    readonly balancers: Pick<BalancerControl, "setIngress">;
    readonly hosts: Pick<HostControl, "bootId" | "reboot">;
    readonly nodes: Pick<NodeControl, "node">;
    /** Its pause throws after an interrupt. */
    readonly clock: Clock;
    /** Its pause never throws, so that a rebooting host is always watched until it is back. */
    readonly uninterruptibleClock: Clock;
}
