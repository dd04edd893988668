import { Duration } from "../../../model/duration";
import { mebibytes } from "../../../model/mebibytes";
import type { Remedies } from "../../../model/remedies";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/errors";
import { until } from "../../base/until";
import { MEMBERSHIP } from "../../checks/checks";
import { reasons } from "../../checks/evaluate";
import { type EtcdMemberView, type EtcdView, UNIDENTIFIED_MEMBER } from "../../ports/etcd";
import { remediesFor } from "../../ports/distributions/distribution";
import { type Action, RESUME, singlePhase } from "../../engine/action";
import { withLast } from "../../engine/plan";
import { hostJob, type Job } from "../../engine/run";
import type { SshCluster } from "../../engine/session";
import { alarmAdvice, corruptHosts, noQuorumAdvice, requireQuorum } from "../../phases/etcd/preflight";
import type { HostScope, RecoveryContext, Scope } from "../../phases/hostScope";
import { defragment, type Defragmented, freedText } from "./defrag";

// `quorate etcd repair` recovers from the NOSPACE alarm: it compacts, defragments each member, and clears the alarm.

/** `quorate etcd repair -o json` */
export interface RepairResult {
    readonly members: Defragmented[];
    /** Hosts whose members did not respond; their databases are as large as before. */
    readonly skipped: readonly string[];
}

type RepairContext = RecoveryContext<RepairResult>;

const SUBJECT = "repair of etcd";
/** From this share of the quota on, etcd's own alert etcdDatabaseQuotaLowSpace is critical. */
const FULL_SHARE = 0.95;

const compactAll: Phase<Scope<RepairContext>> = {
    name: "compact",
    purpose: "change",
    title: () => "discard all old revisions",
    async run({ batch: hosts, inventory, ports: { etcd, etcdMaintenance, clock } }) {
        const [first = ""] = hosts;
        const view = await etcd.view();
        refuseCorrupt(view, remediesFor(inventory));
        // Any CORRUPT alarm at this point belongs to a removed member. Clear it, because etcd refuses to compact while
        // it is set.
        if (view.alarms.some(({ alarm }) => alarm !== "NOSPACE")) await etcdMaintenance.disarm(first);
        await etcdMaintenance.compact(first, (await etcdMaintenance.database(first)).revision);
        for (const host of hosts) {
            const sizes: number[] = [];
            await until({
                what: `the etcd member of ${host} to finish its compaction`,
                deadline: Duration.parse("10m"),
                clock,
                observe: async () => sizes.push((await etcdMaintenance.database(host)).bytesInUse),
                satisfied: () => sizes.at(-1) === sizes.at(-2),
                describe: () => "its database is still shrinking",
            });
        }
    },
};

/**
 * Checks that the database is below its quota. This must follow the defragmentation: pages that a compaction has freed
 * may count as used until the next write, and a full etcd accepts none.
 */
const checkSpace: Phase<HostScope<RepairContext>> = {
    name: "check-space",
    purpose: "proof",
    title: ({ host }) => `check that the database of ${host.name} is below its quota`,
    async run({ host, ports: { etcdMaintenance }, progress }) {
        const { bytesInUse, quotaBytes } = await etcdMaintenance.database(host.name);
        if (quotaBytes === 0) return progress.warn("its quota could not be read, so it may be full again soon");
        if (bytesInUse < quotaBytes * FULL_SHARE) return;
        const kinds = (await etcdMaintenance.fill(host.name)).map(
            ({ kind, count, bytes }) => `${count} ${kind} with about ${mebibytes(bytes)}`,
        );
        throw new RefusedError(
            SUBJECT,
            [
                `${mebibytes(bytesInUse)} of ${mebibytes(quotaBytes)} are in use without old revisions, so the databases would be full again at once`,
                `most of it: ${kinds.join(", ")}`,
            ],
            "delete what is not needed, which etcd still accepts (events, for example: `kubectl delete events --all --all-namespaces`), then run again; do not restart members while they are full",
        );
    },
};

const disarm: Phase<Scope<RepairContext>> = {
    name: "disarm",
    purpose: "change",
    title: () => "clear the alarms, and check that each member accepts a write",
    async run({ batch: hosts, inventory, ports: { etcd, etcdMaintenance } }) {
        // A member may have been found corrupt meanwhile, and disarming would clear that alarm too.
        refuseCorrupt(await etcd.view(), remediesFor(inventory));
        await etcdMaintenance.disarm(hosts[0] ?? "");
        for (const host of hosts) await etcdMaintenance.verifyWrite(host);
    },
};

/** Frees space in databases that have reached their quota, and only then clears the alarm (TRAPS 8). */
export const REPAIR: Action<RepairContext> = {
    name: "repair",
    noun: SUBJECT,
    command: "quorate etcd repair",
    resumeCommand: RESUME,
    sequences: {
        compact: singlePhase(compactAll),
        member: { away: [], change: defragment, back: [[checkSpace]], rollback: "always" },
        disarm: singlePhase(disarm),
    },
};

/** Members that are down are skipped, as long as the others have quorum. */
export function repairJob(cluster: SshCluster): Job<RepairContext> {
    const { inventory, recovery: ports } = cluster;
    return hostJob(cluster, { command: REPAIR.command, unblocks: /^quorate etcd replace/ }, async () => {
        const view = await requireQuorum(SUBJECT, { inventory, ports });
        refuseCorrupt(view, remediesFor(inventory));
        const hasAlarm = view.alarms.length > 0;
        const unhealthy = hasAlarm ? [] : reasons(MEMBERSHIP, { inventory, etcd: view, goingDown: [], runId: "" });
        if (unhealthy.length > 0)
            throw new RefusedError(SUBJECT, unhealthy, "etcd has no alarm, and nothing was changed");
        const responding = respondingHosts(view, remediesFor(inventory));
        const hosts = withLast(responding, view.leader);
        const isFull = view.alarms.some(({ alarm }) => alarm === "NOSPACE");
        const freeing = [
            { sequence: "compact", hosts },
            ...hosts.map((host) => ({ sequence: "member", hosts: [host] })),
        ];
        const skipped = isFull ? view.members.map(({ host }) => host).filter((host) => !hosts.includes(host)) : [];
        const data: RepairResult = { members: [], skipped };
        const notes = skipped.map(
            (host) =>
                `${host} did not respond, and its database is unchanged; if the alarm returns when it is back, run \`${REPAIR.command}\` again`,
        );
        const end = hasAlarm ? "etcd accepts writes again" : "etcd has no alarm, and nothing was changed";
        const work = isFull
            ? `compact etcd, defragment ${hosts.join(", ")} one at a time, and clear the alarm NOSPACE`
            : "clear the alarm of a removed member";
        return {
            action: REPAIR,
            settings: data,
            steps: [...(isFull ? freeing : []), ...(hasAlarm ? [{ sequence: "disarm", hosts }] : [])],
            text: hasAlarm ? `Would ${work}.` : "Nothing to do: etcd has no alarm.",
            result: () => ({ text: [...data.members.map(freedText), ...notes, end].join("\n"), data }),
        };
    });
}

function refuseCorrupt(view: EtcdView, remedies: Remedies): void {
    const why = corruptHosts(view).map((host) =>
        host === UNIDENTIFIED_MEMBER
            ? "etcd has the alarm CORRUPT, and no majority of its members has the same data"
            : `the etcd member of ${host} has the alarm CORRUPT`,
    );
    if (why.length > 0)
        throw new RefusedError(
            SUBJECT,
            why,
            `${alarmAdvice(view, remedies)}; do not restart a corrupt member with its data`,
        );
}

/** The hosts whose members are healthy. @throws RefusedError if they do not form a quorum */
function respondingHosts({ members }: EtcdView, remedies: Remedies): string[] {
    const responds = (member: EtcdMemberView) => member.started && member.unhealthy === undefined;
    const voters = members.filter(({ learner }) => !learner);
    if (voters.filter(responds).length * 2 > voters.length)
        return members.filter((member) => responds(member) && member.host !== "").map(({ host }) => host);
    const why = voters.filter((member) => !responds(member)).map(({ host, unhealthy = "" }) => `${host}: ${unhealthy}`);
    throw new RefusedError(SUBJECT, why, `nothing was changed; ${noQuorumAdvice(remedies)}`);
}
