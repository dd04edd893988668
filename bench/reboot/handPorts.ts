import type { BalancerControl } from "../../maintenance/ports/balancers";
import type { HostControl } from "../../maintenance/ports/hosts";
import type { NodeControl } from "../../maintenance/ports/nodes";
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
