import { Duration } from "../../../model/duration";
import { hasMember } from "../../../model/inventory";
import type { HostContext, HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { needsEveryMember } from "../../ports/outages";
import { refuseAtTimeout, retryUntilAccepted } from "../waits";

/**
 * A single request to etcd may fail if it goes through a control plane that has just booted, so it is retried this
 * long.
 */
const DEADLINE = Duration.seconds(15);

/** Transfers etcd's leadership to another voting member, so that no write waits for an election (TRAPS 3). */
export const moveLeaderAway: Phase<HostScope> = {
    name: "move-leader",
    purpose: "control-plane",
    title: ({ host }) => `transfer etcd leadership away from ${host.name}`,
    deadline: () => DEADLINE,
    shouldRun: (scope) => runsMember(scope) && !losesQuorum(scope),

    run(scope) {
        const next = "check `quorate etcd members` and the members' disks, then run again";
        return ensureNotLeader(scope).catch(refuseAtTimeout(scope, next));
    },
};

/** Whether the host runs an etcd member. */
export function runsMember({ host, inventory }: HostContext): boolean {
    return hasMember(inventory, host.name);
}

/**
 * Whether etcd loses quorum while this member restarts, which makes a transfer pointless. A removal lowers the quorum
 * instead.
 */
function losesQuorum({ outages, inventory }: HostScope): boolean {
    return outages !== undefined && needsEveryMember(inventory);
}

/**
 * Transfers leadership if this host's member is the leader.
 * @throws DeadlineError with the last failure, LockLostError
 */
export function ensureNotLeader(scope: HostScope): Promise<void> {
    const { host, ports } = scope;
    if (losesQuorum(scope)) return Promise.resolve();
    const wait = { what: `etcd leadership to move away from ${host.name}`, deadline: DEADLINE };
    return retryUntilAccepted(scope, wait, () => ports.etcd.moveLeaderAway(host.name));
}
