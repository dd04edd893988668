import type { Remedies } from "../../model/remedies";
import { problem, staysUp, type Check, type Finding, type PlannedDisruption } from "../base/check";
import { remediesFor } from "../ports/distributions/distribution";
import { drainOf } from "../ports/drains";
import { type EtcdMemberView, type EtcdView, isOrphaned, UNIDENTIFIED_MEMBER } from "../ports/etcd";
import type { MemberFacts } from "./facts/sharedFacts";
import { corruptMemberAdvice, replaceMember, startMembers } from "./memberWords";

/** The live member list matches the inventory, and every member is a started voting member (TRAPS 1, 4). */
export const etcdMembers: Check<MemberFacts> = {
    name: "etcd-members",
    title: "etcd has exactly the declared members, all of them voters",

    findings(view) {
        if (typeof view.etcd === "string") return [noMemberList(view, view.etcd)];
        const staying = view.etcd.members.filter(({ host }) => staysUp(view, host));
        return [
            ...inventoryMismatches(view, view.etcd.members),
            ...staying.flatMap((member) => nonVoterFindings(view, member)),
        ];
    },
};

function noMemberList({ inventory, apiServers = {} }: MemberFacts, why: string): Finding {
    return problem({
        subject: "etcd",
        found: `no member returns the member list (${why})`,
        expected: `${inventory.etcd.members.length} members`,
        next: Object.values(apiServers).includes(undefined)
            ? "an API server is ready, so etcd is running; fix that error, or pass a longer --timeout"
            : `${startMembers(inventory)}, or if most of them are permanently lost, ${remediesFor(inventory).recoverQuorum}`,
    });
}

/** Skipped during a host removal, when the inventory may be ahead of etcd or behind it. */
function inventoryMismatches(view: MemberFacts & PlannedDisruption, members: readonly EtcdMemberView[]): Finding[] {
    if (view.forGood) return [];
    const remedies = remediesFor(view.inventory);
    // `quorate undrain` adds a drained host's member if it is missing.
    const missing = view.inventory.etcd.members.filter(
        ({ host }) => !drainOf(view.inventory, host) && !members.some((member) => member.host === host),
    );
    return [
        ...missing.map(({ name, host, peerUrl }) =>
            problem({
                subject: host,
                found: `etcd has no member ${name} at ${peerUrl}`,
                expected: "the member that the inventory declares",
                next: `${replaceMember(host, members, remedies.replaceMember(host))}; if the host was reinstalled, ${remedies.rejoinHost}`,
            }),
        ),
        ...members
            .filter(({ host }) => host === "")
            .map(({ id }) =>
                problem({
                    subject: "etcd",
                    found: `member ${id} is on no host of the inventory`,
                    expected: "only declared members",
                    next: `declare its host; only if that host is retired or permanently lost, remove it with ${remedies.removeMember(id)} while all others are healthy`,
                }),
            ),
    ];
}

function nonVoterFindings({ inventory }: MemberFacts, member: EtcdMemberView): Finding[] {
    const remedies = remediesFor(inventory);
    const { id, host, started, learner } = member;
    const fault = (found: string, expected: string, next: string) => [
        problem({ subject: describeHost(member), found, expected, next }),
    ];
    if (!started) {
        const next = `${remedies.finishJoin}, or remove it with ${remedies.removeMember(id)}`;
        return fault("its etcd member was added but has never started", "a started member", next);
    }
    if (!learner) return [];
    return fault(
        "its etcd member is a learner",
        "a voter",
        `wait until it is in sync, then ${remedies.promoteMember(host)}`,
    );
}

/** A member's host, for messages. */
export function describeHost({ host, id }: EtcdMemberView): string {
    return host || `unknown host of member ${id}`;
}

function nextStep(found: EtcdView["alarms"][number], etcd: EtcdView, remedies: Remedies): string {
    if (found.host === UNIDENTIFIED_MEMBER)
        return "no majority of the members has the same data; restore a snapshot with `quorate restore`";
    if (isOrphaned(found, etcd))
        return "run `quorate etcd repair`: the member has been removed, but etcd refuses writes until its alarm is cleared";
    if (found.alarm === "NOSPACE")
        return "run `quorate etcd repair`: until then etcd refuses writes; do not restart its members";
    if (found.alarm === "CORRUPT")
        return `${corruptMemberAdvice(found.host, etcd, remedies)}; do not restart the member with its current data`;
    return "look the alarm up in the etcd documentation first";
}

/** No member has raised an alarm. The alarm of a member that is being removed does not count. */
export const etcdAlarms: Check<MemberFacts> = {
    name: "etcd-alarms",
    title: "etcd has no alarm",

    findings(view) {
        const { etcd } = view;
        if (typeof etcd === "string") return [];
        return etcd.alarms
            .filter(({ host }) => staysUp(view, host) || !view.forGood)
            .map(({ host, alarm }) =>
                problem({
                    subject: host,
                    found: `etcd alarm ${alarm}`,
                    expected: "no alarm",
                    next: nextStep({ host, alarm }, etcd, remediesFor(view.inventory)),
                }),
            );
    },
};
