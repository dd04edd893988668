import type { EtcdMember } from "../ports/etcd";
import { remediesFor } from "../ports/distributions/distribution";
import { valueOf } from "./facts/queryResult";
import { memberHosts, type Observation, hasQuorum, knownMembers } from "./facts/clusterFacts";
import { joinWithAnd, problem, type Check } from "../base/check";
import { readMemberLog } from "./memberWords";

/** etcd has quorum. The advice follows the conditions under which `quorate recover` and `quorate restore` run. */
export const etcdQuorum: Check<Observation> = {
    name: "etcd-quorum",
    title: "etcd has quorum",

    findings(view) {
        if (hasQuorum(view.facts)) return [];
        const { hosts, needed, unreachable } = memberHosts(view);
        const withData = (answer: boolean | undefined) =>
            hosts.filter((host) => valueOf(view.facts.etcdData[host]) === answer);
        const survivors = withData(true).filter((host) => valueOf(view.facts.etcd.status[host])?.learner !== true);
        const empty = withData(false).filter((host) => !unreachable.includes(host));
        const voters = knownMembers(view.facts)?.filter(({ learner }) => !learner) ?? [];
        const unstarted = voters.filter(({ started }) => !started);
        const size = unstarted.length > 0 ? voters.length : hosts.length;
        const majority = Math.floor(size / 2) + 1;
        const next =
            survivors.length >= needed && survivors.length < majority
                ? withoutUnstarted(view, unstarted)
                : nextStep(view, survivors, withData(undefined));
        const reasons = [
            ...(unreachable.length > 0 ? [`${joinWithAnd(unreachable)} unreachable`] : []),
            ...(empty.length > 0 ? [`no data on ${joinWithAnd(empty)}`] : []),
            ...unstarted.map(({ id, peerUrls }) => `voter ${id} at ${peerUrls.join()} has never started`),
        ];
        // If this machine cannot reach a majority of the members, they may still have quorum.
        const isUnknown =
            unreachable.length >= needed && !Object.values(view.facts.etcd.status).some(({ answered }) => answered);
        return [
            problem({
                subject: "etcd",
                found: `quorum ${isUnknown ? "cannot be confirmed" : "is lost"} (${reasons.join(", ") || "no member has a leader"})`,
                expected: `at least ${majority} of ${size} members running and connected`,
                next: `${isUnknown ? "check this machine's network first; " : ""}${next}`,
            }),
        ];
    },
};

/**
 * Advice for when quorum is lost only because of voting members that never started. They must be started first, because
 * removing a member needs a quorum too.
 */
function withoutUnstarted(view: Observation, unstarted: readonly EtcdMember[]): string {
    const { unreachable } = memberHosts(view);
    const start = `start etcd at ${joinWithAnd(unstarted.flatMap(({ peerUrls }) => peerUrls))} with --initial-cluster-state=existing`;
    const removals = joinWithAnd(unstarted.map(({ id }) => remediesFor(view.inventory).removeMember(id)));
    return `${unreachable.length > 0 ? `bring back ${joinWithAnd(unreachable)}, or ` : ""}${start}; then remove an unwanted voter with ${removals}`;
}

/** @param survivors reachable voting members with data @param unknown hosts that may be up, but could not be inspected */
function nextStep(view: Observation, survivors: readonly string[], unknown: readonly string[]): string {
    const { inventory, facts } = view;
    const remedies = remediesFor(inventory);
    const { needed, unreachable } = memberHosts(view);
    if (survivors.length >= needed)
        return `${joinWithAnd(survivors)} still ${survivors.length > 1 ? "have their" : "has its"} data: ${readMemberLog(inventory)}, and check port 2380 between the members${needed > 1 ? `. If a member's data is damaged, ${remedies.recoverDamaged}` : ""}`;
    if (unknown.length > 0) return `fix SSH access to ${joinWithAnd(unknown)}, then check the status again`;
    const wait = `wait for ${joinWithAnd(unreachable)} to come back (check power and network); etcd then resumes without data loss. If permanently lost, `;
    if (survivors.length === 0)
        return unreachable.length === 0
            ? "no voting member has data: pick a snapshot from `quorate snapshot list` and run `quorate restore NAME`"
            : `${wait}recreate the cluster and ${remedies.restoreElsewhere(inventory.clusterName)}`;
    // To choose the newest log, `quorate recover` queries every survivor.
    const stopped = survivors.length > 1 ? survivors.filter((host) => !facts.etcd.status[host]?.answered) : [];
    return [
        survivors.length + unreachable.length >= needed ? wait : "",
        stopped.length > 0 ? `start etcd on ${joinWithAnd(stopped)}, then ` : "",
        `${remedies.recoverQuorum}, which rebuilds etcd from the data on ${joinWithAnd(survivors)}`,
    ].join("");
}
