import { Duration } from "../../../model/duration";
import { hasMember } from "../../../model/inventory";
import type { HostContext, HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError } from "../../base/until";
import { needsEveryMember } from "../../cluster/outages";
import { awaitNothingLeft } from "../awaitNothingLeft";

/** One question to etcd, asked through a control plane that has just booted, may have no answer. */
const DEADLINE = Duration.seconds(15);

/** Hands etcd's leadership to another voter, so that no write waits for an election (TRAPS 3). */
export const moveLeaderAway: Phase<HostScope> = {
    name: "move-leader",
    purpose: "control-plane",
    title: ({ host }) => `transfer etcd leadership away from ${host.name}`,
    deadline: () => DEADLINE,
    shouldRun: (scope) => runsMember(scope) && !losesQuorum(scope),

    async run(scope) {
        try {
            await seeLeaderElsewhere(scope);
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            const next = "check `quorate etcd members` and the members' disks, then run again";
            throw new RefusedError(`${scope.action.noun} of ${scope.host.name}`, [error.message], next);
        }
    },
};

/** Whether the host has a member of etcd that may lead. */
export function runsMember({ host, inventory }: HostContext): boolean {
    return hasMember(inventory, host.name);
}

/** No leader survives the restart of such a member. A removal is different: it lowers the quorum. */
function losesQuorum({ outages, inventory }: HostScope): boolean {
    return outages !== undefined && needsEveryMember(inventory);
}

/** Hands the leadership over when the host has it. @throws DeadlineError with what keeps it there, LockLostError */
export function seeLeaderElsewhere(scope: HostScope): Promise<void> {
    const { host, ports } = scope;
    if (losesQuorum(scope)) return Promise.resolve();
    return awaitNothingLeft(scope, {
        what: `etcd leadership to move away from ${host.name}`,
        deadline: DEADLINE,
        missing: async () => {
            await ports.etcd.moveLeaderAway(host.name);
            return [];
        },
    });
}
