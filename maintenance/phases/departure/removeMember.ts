import type { Phase } from "../../base/phase";
import { ensureNotLeader } from "../etcd/moveLeaderAway";
import type { HostScope } from "../hostScope";

/**
 * Removes the host's etcd member. It first transfers leadership again, because an election since the drain may have
 * returned it.
 */
export const removeMember: Phase<HostScope> = {
    name: "remove-member",
    purpose: "control-plane",
    title: ({ host }) => `remove the etcd member of ${host.name}`,

    async run(scope) {
        await ensureNotLeader(scope);
        await scope.confirmOut();
        await scope.ports.etcd.removeMember(scope.host.name);
    },
};
