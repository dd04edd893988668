import { isHealthyVoter, type EtcdView } from "../../cluster/etcd";
import { RefusedError } from "../../base/refusedError";
import { lackOfQuorum } from "./quorum";

export interface ReplacementWish {
    readonly host: string;
    /** It has begun already, and goes on. */
    readonly isUnderWay: boolean;
    /** It has come so far that the new member may have started, and no other one ends any more. */
    readonly hasNewMember: boolean;
    /** Also a member that answers: its data may differ from that of the others. */
    readonly evenHealthy: boolean;
}

/** Whether this host's member may begin anew from the others. Pure. @throws RefusedError with every reason against it */
export function planReplacement({ members }: Pick<EtcdView, "members">, wish: ReplacementWish): void {
    const { host, isUnderWay, hasNewMember, evenHealthy } = wish;
    const own = members.find((member) => member.host === host);
    const others = members.filter((member) => member !== own && !isHealthyVoter(member));
    // It ends before it is removed, which the others must be able to agree on.
    const ended = members.map((member) => (member === own ? { ...member, unhealthy: "it ends" } : member));
    const lack = hasNewMember ? "" : lackOfQuorum({ members: ended }, own?.id);
    const isNeedless = own !== undefined && isHealthyVoter(own) && !isUnderWay && !evenHealthy;
    const reasons = [
        ...others.map(({ host: other, id }) => `the member ${other || id} is no healthy voter`),
        ...(lack === "" ? [] : [lack]),
        ...(isNeedless ? ["its member answers"] : []),
    ];
    if (reasons.length === 0) return;
    const next = isNeedless
        ? "nothing was changed; if its data differs from that of the others, add --even-healthy"
        : "bring the others back (`pulumi up` makes what is missing), or take dead ones out with `quorate etcd remove`; without quorum for good, see `quorate recover`";
    throw new RefusedError(`replacement of the etcd member of ${host}`, reasons, next);
}
