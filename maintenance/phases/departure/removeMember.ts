import type { Phase } from "../../base/phase";
import { seeLeaderElsewhere } from "../etcd/moveLeaderAway";
import type { HostScope } from "../hostScope";

/** Takes the host's member out of etcd for good. An election since the drain may have brought the leadership back to it. */
export const removeMember: Phase<HostScope> = {
    name: "remove-member",
    purpose: "control-plane",
    title: ({ host }) => `remove the etcd member of ${host.name}`,

    async run(scope) {
        await seeLeaderElsewhere(scope);
        await scope.confirmOut();
        await scope.ports.etcd.removeMember(scope.host.name);
    },
};
