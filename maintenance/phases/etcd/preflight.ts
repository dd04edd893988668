import { ConfigError } from "../../../model/configError";
import type { ClusterInventory } from "../../../model/inventory";
import { QUORATE_REMEDIES, type Remedies } from "../../../model/remedies";
import { errorLine, RefusedError } from "../../base/errors";
import { unknownHostAdvice } from "../../base/suggestHost";
import { corruptMemberAdvice } from "../../checks/memberWords";
import { expiresBy, type HostCertificates, isAmong, NEEDED_TO_SERVE } from "../../ports/certificates";
import { drainedText, type DrainRecord } from "../../ports/drains";
import { type EtcdView, isHealthyVoter, isOrphaned, UNIDENTIFIED_MEMBER } from "../../ports/etcd";
import { serverHosts } from "../../ports/recoveryPorts";
import { remediesFor } from "../../ports/distributions/distribution";
import { readCertificates } from "../../checks/facts/disruption/readCertificates";
import type { RecoveryContext } from "../hostScope";

/** Preflight checks for the commands that change etcd. Each refusal names the command to use instead. */

/** The advice for a cluster without quorum. */
export const noQuorumAdvice = ({ recoverQuorum }: Remedies): string =>
    `bring the other etcd members back, or ${recoverQuorum} if they are permanently lost`;

type Cluster = Omit<RecoveryContext<unknown>, "settings">;

/** @throws ConfigError naming a host that has no etcd member */
export function requireMember(inventory: ClusterInventory, host: string): void {
    const names = inventory.etcd.members.map((member) => member.host);
    if (names.includes(host)) return;
    const message = `has no etcd member of ${inventory.clusterName}; ${unknownHostAdvice(host, names)}`;
    throw new ConfigError("command line", [{ path: host, message }]);
}

/** @throws RefusedError if etcd serves no linearizable read */
export async function requireQuorum(subject: string, cluster: Cluster): Promise<EtcdView> {
    try {
        return await cluster.ports.etcd.view();
    } catch (error) {
        await refuseExpired(subject, cluster);
        const next = `nothing was changed; ${noQuorumAdvice(remediesFor(cluster.inventory))}`;
        throw new RefusedError(subject, [errorLine(error)], next);
    }
}

/** @throws RefusedError if expired certificates would keep a stopped server from starting again */
export async function refuseExpired(subject: string, { inventory, ports }: Cluster): Promise<void> {
    const found = await readCertificates(serverHosts(inventory), ports);
    const hosts = expiredHosts(found, NEEDED_TO_SERVE, ports.clock.now());
    if (hosts.length === 0) return;
    const next = "nothing was changed; run `quorate certs renew` first";
    throw new RefusedError(subject, [`certificates of ${hosts.join(", ")} have expired`], next);
}

/** @throws RefusedError if one of these hosts is drained */
export function refuseDrained(subject: string, hosts: readonly string[], drains: DrainRecord): void {
    for (const [host, entry] of Object.entries(drains)) {
        if (!hosts.includes(host)) continue;
        const found = `${host} was ${drainedText(entry)}, and may be shut down at any time`;
        throw new RefusedError(subject, [found], `nothing was changed; run \`quorate undrain ${host}\` first`);
    }
}

/** @param problems of members that another installer has set up, by host @throws RefusedError if there is one */
export function refuseProblems(subject: string, problems: readonly (readonly [string, string | undefined])[]): void {
    const reasons = problems.flatMap(([host, problem]) => (problem === undefined ? [] : `${host}: ${problem}`));
    const next = "nothing was changed; correct that, or follow the operations guide at etcd.io";
    if (reasons.length > 0) throw new RefusedError(subject, reasons, next);
}

/** Hosts on which one of these certificate files has expired. */
export function expiredHosts(found: HostCertificates, paths: readonly string[], now: Date): string[] {
    return Object.entries(found).flatMap(([host, certificates]) => {
        const needed = typeof certificates === "string" ? [] : certificates.filter(({ path }) => isAmong(paths, path));
        return expiresBy(needed, now) ? [host] : [];
    });
}

/** Hosts whose members have the alarm CORRUPT; {@link UNIDENTIFIED_MEMBER} when etcd cannot tell which. */
export function corruptHosts(view: EtcdView): readonly string[] {
    return view.alarms.filter((each) => each.alarm === "CORRUPT" && !isOrphaned(each, view)).map(({ host }) => host);
}

/** The command that clears etcd's alarms; undefined when it has none. */
export function alarmAdvice(view: EtcdView, remedies: Remedies = QUORATE_REMEDIES): string | undefined {
    const corrupt = corruptHosts(view);
    if (corrupt.includes(UNIDENTIFIED_MEMBER)) return "restore a snapshot with `quorate restore`";
    const advice = corrupt.map((host) => corruptMemberAdvice(host, view, remedies));
    if (advice.length > 0) return [...new Set(advice)].join(", then ");
    return view.alarms.length > 0 ? "run `quorate etcd repair`" : undefined;
}

/** Why etcd would have no quorum while this host's member is stopped; empty if it would. */
export function lackOfQuorumWithout({ members }: Pick<EtcdView, "members">, host: string): string {
    const stopped = members.map((member) => (member.host === host ? { ...member, unhealthy: "stopped" } : member));
    return lackOfQuorum({ members: stopped }, undefined);
}

/** Why the other members would have no quorum if this one were removed; empty if they would. */
export function lackOfQuorum({ members }: Pick<EtcdView, "members">, excludedId: string | undefined): string {
    const voters = members.filter(({ learner }) => !learner);
    const excluded = voters.find(({ id }) => id === excludedId);
    const healthy = voters.filter((member) => member !== excluded && isHealthyVoter(member)).length;
    // A dead member counts until it is removed, and cannot vote for that (TRAPS 74).
    const counted = excluded !== undefined && isHealthyVoter(excluded) ? voters.length - 1 : voters.length;
    const needed = Math.floor(counted / 2) + 1;
    if (healthy >= needed) return "";
    return `without it ${healthy} of ${voters.length} voters are healthy, and quorum needs ${needed}`;
}
