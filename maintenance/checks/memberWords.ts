import { type ClusterInventory, inventoryMembers } from "../../model/inventory";
import type { Remedies } from "../../model/remedies";
import { memberUnit } from "../../steps/host/hostUnits";
import { isHealthyVoter, isCorrupt, type EtcdMemberView, type EtcdView } from "../ports/etcd";

/** How to replace a host's member. `quorate etcd replace` needs all other members healthy, and a quorum of them. */
export function replaceMember(host: string, members: readonly EtcdMemberView[], remedy: string): string {
    const others = members.filter((member) => member.host !== host);
    if (others.length < members.length && others.length < 2)
        return "restore a snapshot with `quorate restore`, because too few other members exist to replace it";
    const wait = others.every(isHealthyVoter) ? "" : "once the other members are healthy, ";
    return `${wait}${remedy}`;
}

/** How to clear a member's alarm CORRUPT. @param host as the alarm names it */
export function corruptMemberAdvice(host: string, view: EtcdView, remedies: Remedies): string {
    if (view.members.every((member) => isCorrupt(member, view)))
        return "restore a snapshot with `quorate restore`, because no member is intact";
    const unknown = view.members.find(({ id }) => host === `member ${id}`);
    if (unknown) return `run ${remedies.removeMember(unknown.id)}`;
    return replaceMember(host, view.members, remedies.replaceMember(host, true));
}

type Members = Pick<ClusterInventory, "hosts" | "etcd">;

const unitOf = (inventory: Members) => memberUnit(inventory, inventoryMembers(inventory)[0] ?? {});

/** Advice on reading an etcd member's log: `read ...`. */
export function readMemberLog(inventory: Members): string {
    const unit = unitOf(inventory);
    return unit !== undefined
        ? `read \`journalctl -u ${unit}\` on the host`
        : "read the log of the etcd static pod in /var/log/pods on the host";
}

/** Advice on starting etcd members that are down: `start ...`. */
export function startMembers(inventory: Members): string {
    const unit = unitOf(inventory);
    return unit !== undefined ? `start ${unit} on the etcd hosts` : "start the etcd static pods on the control planes";
}
