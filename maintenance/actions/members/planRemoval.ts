import { isHealthyVoter, type EtcdMemberView, type EtcdView } from "../../cluster/etcd";
import { RefusedError } from "../../base/refusedError";
import { lackOfQuorum } from "./quorum";

/** Of a host or with that id. Pure. @throws RefusedError naming all members when there is none */
export function memberNamed({ members }: Pick<EtcdView, "members">, name: string): EtcdMemberView {
    const found = members.find(({ host, id }) => host === name || id === name.toLowerCase());
    if (found !== undefined) return found;
    const all = members.map(({ host, id }) => (host === "" ? id : `${host} (${id})`)).join(", ");
    throw new RefusedError(`etcd member ${name}`, ["etcd has none of that host or id"], `it has ${all}`);
}

/**
 * The member that may be taken out of etcd alone: one that is dead, or on no host of the configuration. Pure.
 * @throws RefusedError with every reason against it
 */
export function planRemoval(view: EtcdView, name: string): EtcdMemberView {
    const member = memberNamed(view, name);
    const subject = `removal of etcd member ${name}`;
    if (member.host !== "" && isHealthyVoter(member))
        throw new RefusedError(
            subject,
            [`it answers, and its host ${member.host} is in the configuration`],
            "take the host out of `hosts` and run `pulumi up`, which also drains and resets it",
        );
    const lack = lackOfQuorum(view, member.id);
    if (lack !== "") throw new RefusedError(subject, [lack], "bring other members back first");
    return member;
}
