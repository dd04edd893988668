import { remediesFor } from "../distributions/distribution";
import { valueOf } from "../facts/answer";
import { isApiUp, memberHosts, type Observation } from "../facts/clusterFacts";
import { listed, problem, type Check } from "./check";
import { readMemberLog } from "./memberWords";

/** etcd has quorum. The advice follows the conditions under which `quorate recover` and `quorate restore` run. */
export const etcdQuorum: Check<Observation> = {
    name: "etcd-quorum",
    title: "etcd has quorum",

    findings(view) {
        if (hasQuorum(view)) return [];
        const { hosts, needed, unreachable } = memberHosts(view);
        const withData = (answer: boolean | undefined) =>
            hosts.filter((host) => valueOf(view.facts.etcdData[host]) === answer);
        const survivors = withData(true).filter((host) => valueOf(view.facts.etcd.status[host])?.learner !== true);
        const empty = withData(false).filter((host) => !unreachable.includes(host));
        const reasons = [
            ...(unreachable.length > 0 ? [`${listed(unreachable)} unreachable`] : []),
            ...(empty.length > 0 ? [`no data on ${listed(empty)}`] : []),
        ];
        // Unreachable from this machine, a majority may still be serving its users.
        const isUnknown =
            unreachable.length >= needed && !Object.values(view.facts.etcd.status).some(({ answered }) => answered);
        return [
            problem({
                subject: "etcd",
                found: `quorum ${isUnknown ? "cannot be confirmed" : "is lost"} (${reasons.join(", ") || "no member has a leader"})`,
                expected: `at least ${needed} of ${hosts.length} members running and connected`,
                next: `${isUnknown ? "check this machine's network first; " : ""}${nextStep(view, survivors, withData(undefined))}`,
            }),
        ];
    },
};

/** Any sign counts: members cannot be queried without SSH, and slow disks fail reads under a leader. */
function hasQuorum({ facts }: Observation): boolean {
    const statuses = Object.values(facts.etcd.status).flatMap((answer) => valueOf(answer) ?? []);
    return (
        isApiUp(facts) ||
        Object.values(facts.etcd.health).some((answer) => valueOf(answer)?.healthy === true) ||
        statuses.some(({ learner, leaderId }) => !learner && leaderId !== undefined)
    );
}

/** @param survivors reachable voting members with data @param unknown hosts that may be up, but could not be inspected */
function nextStep(view: Observation, survivors: readonly string[], unknown: readonly string[]): string {
    const { inventory, facts } = view;
    const remedies = remediesFor(inventory);
    const { needed, unreachable } = memberHosts(view);
    if (survivors.length >= needed)
        return `${listed(survivors)} still ${survivors.length > 1 ? "have their" : "has its"} data: ${readMemberLog(inventory)}, and check port 2380 between the members${needed > 1 ? `. If a member's data is damaged, ${remedies.recoverDamaged}` : ""}`;
    if (unknown.length > 0) return `fix SSH access to ${listed(unknown)}, then check the status again`;
    const wait = `wait for ${listed(unreachable)} to come back (check power and network); etcd then resumes without data loss. If permanently lost, `;
    if (survivors.length === 0)
        return unreachable.length === 0
            ? "no voting member has data: pick a snapshot from `quorate snapshot list` and run `quorate restore NAME`"
            : `${wait}recreate the cluster and ${remedies.restoreElsewhere(inventory.clusterName)}`;
    // To choose the newest log, `quorate recover` queries every survivor.
    const stopped = survivors.length > 1 ? survivors.filter((host) => !facts.etcd.status[host]?.answered) : [];
    return [
        survivors.length + unreachable.length >= needed ? wait : "",
        stopped.length > 0 ? `start etcd on ${listed(stopped)}, then ` : "",
        `${remedies.recoverQuorum}, which rebuilds etcd from the data on ${listed(survivors)}`,
    ].join("");
}
