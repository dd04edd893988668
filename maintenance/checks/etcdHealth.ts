import type { Remedies } from "../../model/remedies";
import { drainOf } from "../ports/drains";
import { isHealthyVoter, type EtcdMemberView, type EtcdView } from "../ports/etcd";
import { needsEveryMember } from "../ports/outages";
import { remediesFor } from "../ports/distributions/distribution";
import type { MemberFacts } from "./facts/sharedFacts";
import { describeHost } from "./etcdMembers";
import { readMemberLog, replaceMember } from "./memberWords";
import { problem, staysUp, type Check, type Finding, type PlannedDisruption } from "../base/check";
import { oneMember } from "./disruption/oneMember";

/**
 * Every member serves a linearizable read under one leader, and the members that stay up form a quorum. It gates hosts
 * of every role, because no host should reboot while etcd is unhealthy (TRAPS 2, 4, 6).
 */
export const etcdHealth: Check<MemberFacts> = {
    name: "etcd-health",
    title: "every etcd member answers linearizable reads under one leader, and those that stay are a quorum",

    findings(view) {
        const { etcd } = view;
        if (typeof etcd === "string") return [];
        const votes = count(view, etcd);
        return [
            ...unhealthyMembers(view, etcd, votes),
            ...leader(etcd),
            ...oneMember.findings(view),
            ...quorum(view, votes),
        ];
    },
};

interface Votes {
    readonly voters: number;
    /** The voting members that are not drained. A drained host may be powered off at any time. */
    readonly inService: number;
    /** The voting members that go down. */
    readonly out: readonly EtcdMemberView[];
    /** The first unhealthy voting member that stays. */
    readonly failed: EtcdMemberView | undefined;
    /** The number of healthy voting members that stay. */
    readonly healthy: number;
    /** The size of a quorum while those members are down. */
    readonly needed: number;
}

function count(view: MemberFacts & PlannedDisruption, { members }: EtcdView): Votes {
    const voters = members.filter(({ learner }) => !learner);
    const out = voters.filter(({ host }) => !staysUp(view, host));
    const inService = voters.filter(({ host }) => !drainOf(view.inventory, host));
    const healthy = inService.filter((member) => staysUp(view, member.host) && isHealthyVoter(member)).length;
    // Removing a healthy member shrinks the quorum. A dead member counts until its removal commits, and cannot vote for
    // it (TRAPS 74).
    const counted = view.forGood && out.every(isHealthyVoter) ? voters.length - out.length : voters.length;
    const failed = inService.find((member) => staysUp(view, member.host) && !isHealthyVoter(member));
    return {
        voters: voters.length,
        inService: inService.length,
        out,
        failed,
        healthy,
        needed: Math.floor(counted / 2) + 1,
    };
}

function unhealthyMembers(
    view: MemberFacts & PlannedDisruption,
    { members }: EtcdView,
    { out, healthy, needed }: Votes,
): Finding[] {
    // A dead member may be removed while others are dead too: none can be replaced until it is gone (TRAPS 74).
    if (view.forGood && healthy >= needed && !out.every(isHealthyVoter)) return [];
    return (
        members
            .filter(
                ({ host, started, learner }) =>
                    staysUp(view, host) && started && !learner && !drainOf(view.inventory, host),
            )
            // The check etcd-members already reports a member on an unknown host, except during a removal.
            .filter(({ host, unhealthy }) => unhealthy !== undefined && (host !== "" || view.forGood))
            .map((member) =>
                problem({
                    subject: describeHost(member),
                    found: `its etcd member fails a linearizable read (${member.unhealthy})`,
                    expected: "a response within 3 s",
                    next: `${readMemberLog(view.inventory)}${ifLost(member, members, remediesFor(view.inventory))}`,
                }),
            )
    );
}

/** Several members that fail at once rarely have all lost their data, and none of them could be replaced. */
function ifLost({ host, id }: EtcdMemberView, members: readonly EtcdMemberView[], remedies: Remedies): string {
    if (host === "") return `, and if it is permanently lost, run ${remedies.removeMember(id)}`;
    if (!members.every((other) => other.id === id || isHealthyVoter(other))) return "";
    return `, and if its data is lost or damaged, ${replaceMember(host, members, remedies.replaceMember(host))}`;
}

function leader({ leader: host }: EtcdView): Finding[] {
    if (host !== undefined) return [];
    return [
        problem({
            subject: "etcd",
            found: "the members report no leader, or several",
            expected: "the same leader on all members",
            next: "check the network between the members on port 2380",
        }),
    ];
}

function quorum(
    { goingDown, inventory, allowsDowntime }: MemberFacts & PlannedDisruption,
    { voters, inService, out, failed, healthy, needed }: Votes,
): Finding[] {
    const names = out.map(({ host }) => host).join(" and ");
    if (allowsDowntime && needsEveryMember(inventory) && failed === undefined) return [];
    const expected = goingDown.length === 0 ? inService : needed;
    if (healthy >= expected) return [];
    const without = names && `without ${names}, `;
    return [
        problem({
            subject: "etcd",
            ...(failed && { host: failed.host }),
            found: `${without}${healthy} of ${voters} voters are healthy and quorum needs ${needed}`,
            expected: `${expected} healthy voters`,
            next:
                out.length > 0 && voters < 3 && !allowsDowntime
                    ? "add control planes until there are 3"
                    : "bring the missing members back before anything else",
        }),
    ];
}
