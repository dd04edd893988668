import type { EtcdMemberView } from "../cluster/etcd";
import type { MemberFacts } from "../facts/sharedFacts";
import { replaceMember, startMembers } from "./memberWords";
import { problem, stays, type Check, type Finding, type Going } from "./check";

/** The live member list is the declared one: none missing, none more, all voters that have started (TRAPS 1, 4). */
export const etcdMembers: Check<MemberFacts> = {
    name: "etcd-members",
    title: "etcd has exactly the declared members, all of them voters",

    findings: (view) =>
        typeof view.etcd === "string"
            ? [noList(view, view.etcd)]
            : [
                  ...asDeclared(view, view.etcd.members),
                  ...view.etcd.members.filter(({ host }) => stays(view, host)).flatMap(unfit),
              ],
};

function noList({ inventory }: MemberFacts, why: string): Finding {
    return problem({
        subject: "etcd",
        found: `no member returns the member list (${why})`,
        expected: `${inventory.etcd.members.length} members`,
        next: `${startMembers(inventory)}, or if most of them are permanently lost, run \`quorate recover\``,
    });
}

/** While hosts join and leave for good, the declaration is ahead of etcd or behind. */
function asDeclared(view: MemberFacts & Going, members: readonly EtcdMemberView[]): Finding[] {
    if (view.forGood) return [];
    const missing = view.inventory.etcd.members.filter(({ host }) => !members.some((member) => member.host === host));
    return [
        ...missing.map(({ name, host, peerUrl }) =>
            problem({
                subject: host,
                found: `etcd has no member ${name} at ${peerUrl}`,
                expected: "the member that the inventory declares",
                next: `${replaceMember(host, members)}; if the host was reinstalled, update its hostKey and run \`pulumi up\``,
            }),
        ),
        ...members
            .filter(({ host }) => host === "")
            .map(({ id }) =>
                problem({
                    subject: "etcd",
                    found: `member ${id} is on no host of the inventory`,
                    expected: "only declared members",
                    next: `declare its host; only if that host is retired or permanently lost, ${removal(id)} while all others are healthy`,
                }),
            ),
    ];
}

function unfit(member: EtcdMemberView): Finding[] {
    const { id, host, started, learner } = member;
    if (!started) {
        return [
            problem({
                subject: hostInWords(member),
                found: "its etcd member was added but has never started",
                expected: "a started member",
                next: `run \`pulumi up\` to finish the join, or ${removal(id)}`,
            }),
        ];
    }
    if (!learner) return [];
    return [
        problem({
            subject: hostInWords(member),
            found: "its etcd member is a learner",
            expected: "a voter",
            next: `wait until it is in sync, then run \`pulumi up\`, or \`quorate etcd promote ${host}\``,
        }),
    ];
}

/** Whose member it is. */
export function hostInWords({ host, id }: EtcdMemberView): string {
    return host || `unknown host of member ${id}`;
}

function removal(id: string): string {
    return `remove it with \`quorate etcd remove ${id}\``;
}
