import { ETCD_UNIT } from "../../steps/etcd/etcdUnit";
import type { EtcdTopology } from "../../steps/members/memberProcess";
import { isHealthyVoter, type EtcdMemberView } from "../cluster/etcd";

/** How to replace a host's member. `quorate etcd replace` needs all other members healthy, and a quorum of them. */
export function replaceMember(host: string, members: readonly EtcdMemberView[], flags = ""): string {
    const others = members.filter((member) => member.host !== host);
    if (others.length < members.length && others.length < 2)
        return "restore a snapshot with `quorate restore`, because too few other members exist to replace it";
    const wait = others.every(isHealthyVoter) ? "" : "once the other members are healthy, ";
    return `${wait}run \`quorate etcd replace ${host}${flags}\``;
}

/** How a person reads what a member has to say: `read ...`. */
export function readMemberLog({ etcd }: EtcdTopology): string {
    return etcd.topology === "external"
        ? `read \`journalctl -u ${ETCD_UNIT}\` on the host`
        : "read the log of the etcd static pod in /var/log/pods on the host";
}

/** How a person has members run again that are down: `start ...`. */
export function startMembers({ etcd }: EtcdTopology): string {
    return etcd.topology === "external"
        ? `start ${ETCD_UNIT} on the etcd hosts`
        : "start the etcd static pods on the control planes";
}
