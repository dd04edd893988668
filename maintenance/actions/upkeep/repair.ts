import { Duration } from "../../../model/duration";
import { mebibytes } from "../../../model/mebibytes";
import { isOrphaned, UNIDENTIFIED_MEMBER, type EtcdView } from "../../cluster/etcd";
import type { KindSize } from "../../cluster/etcdUpkeep";
import { MEMBERSHIP } from "../../checks/checks";
import { reasons } from "../../checks/judge";
import { RefusedError } from "../../base/refusedError";
import { until } from "../../base/until";
import { defragment, leaderLast, type Defragmented } from "./defragment";
import type { Keeping } from "./keeping";

const SUBJECT = "repair of etcd";
/** From this part of the quota on a database is as good as full: etcd's own alert is critical then (etcdDatabaseQuotaLowSpace). */
const FULL_SHARE = 0.95;
/** A compaction is done by each member in its own time. */
const COMPACTED_DEADLINE = Duration.parse("10m");

/** How etcd came to take writes again. */
export interface Repaired {
    readonly members: readonly Defragmented[];
    /** Hosts whose members did not answer; their databases are as large as before. */
    readonly skipped: readonly string[];
}

/**
 * Makes room in databases that have reached their quota, and clears the alarm only then: forgets old revisions, defragments one member
 * after the other, disarms, and has each of them take a write (F16, TRAPS 8). Members that are down are left out as long as the others
 * are a quorum. May be done again after an interruption anywhere.
 * @param check called before each member; throws to end before it
 * @returns undefined when nothing is wrong
 * @throws RefusedError when a member's data is damaged, the databases would be full again at once, or something else is wrong
 */
export async function repairSpace(keeping: Keeping, check: () => void): Promise<Repaired | undefined> {
    const { etcd, upkeep, report } = keeping;
    const view = await etcd.view();
    refuseDamaged(view);
    if (view.alarms.length === 0) {
        refuseUnwell(keeping, view);
        return undefined;
    }
    const hosts = answeringHosts(view);
    const [first = ""] = hosts;
    // What is left of this alarm belongs to removed members. It goes first, because etcd refuses to compact while it has it.
    if (view.alarms.some(({ alarm }) => alarm !== "NOSPACE")) {
        report("clearing the alarm of a removed member");
        await upkeep.disarm(first);
    }
    if (view.alarms.every(({ alarm }) => alarm !== "NOSPACE")) {
        await upkeep.proveWrite(first);
        return { members: [], skipped: [] };
    }
    report("forgetting old revisions");
    await upkeep.compact(first, (await upkeep.database(first)).revision);
    for (const host of hosts) await awaitCompacted(host, keeping);

    const members: Defragmented[] = [];
    for (const host of await leaderLast(hosts, keeping)) {
        check();
        members.push(await defragment(host, keeping));
        await refuseFull(host, keeping);
    }
    // A member's data may have been found damaged meanwhile, and disarming clears that alarm, too.
    refuseDamaged(await etcd.view());
    report("clearing the alarm");
    await upkeep.disarm(first);
    for (const host of hosts) await upkeep.proveWrite(host);
    return { members, skipped: view.members.map(({ host }) => host).filter((host) => !hosts.includes(host)) };
}

/** Says what else is wrong, as `quorate status` does. */
function refuseUnwell({ inventory }: Keeping, etcd: EtcdView): void {
    const why = reasons(MEMBERSHIP, { inventory, etcd, going: [], runId: "" });
    if (why.length > 0) throw new RefusedError(SUBJECT, why, "etcd has no alarm, and nothing was changed");
}

function refuseDamaged(view: EtcdView): void {
    const damaged = view.alarms.filter((each) => each.alarm !== "NOSPACE" && !isOrphaned(each, view));
    if (damaged.length === 0) return;
    if (damaged.some(({ host }) => host === UNIDENTIFIED_MEMBER))
        throw new RefusedError(
            SUBJECT,
            ["etcd has the alarm CORRUPT, and no majority of its members has the same data"],
            "restore a snapshot with `quorate restore`",
        );
    const next = damaged.map(({ host }) => `run \`quorate etcd replace ${host} --even-healthy\``).join(", then ");
    throw new RefusedError(
        SUBJECT,
        damaged.map(({ host, alarm }) => `the etcd member of ${host} has the alarm ${alarm}`),
        `${next}: it gets its data anew from the others; do not restart it with what it has`,
    );
}

/** Hosts whose members answer. @throws RefusedError when they are no quorum */
function answeringHosts({ members }: EtcdView): readonly string[] {
    const isAnswering = (member: EtcdView["members"][number]) => member.started && member.unhealthy === "";
    const voters = members.filter(({ learner }) => !learner);
    if (voters.filter(isAnswering).length * 2 > voters.length)
        return members.filter((member) => isAnswering(member) && member.host !== "").map(({ host }) => host);
    const why = voters.filter((member) => !isAnswering(member)).map(({ host, unhealthy }) => `${host}: ${unhealthy}`);
    throw new RefusedError(SUBJECT, why, "nothing was changed; bring members back until most of them answer");
}

/** Until what is in use stays the same. */
async function awaitCompacted(host: string, { upkeep, clock, report }: Keeping): Promise<void> {
    let last = -1;
    await until({
        what: `the etcd member of ${host} to forget old revisions`,
        deadline: COMPACTED_DEADLINE,
        clock,
        observe: async () => {
            const { bytesInUse } = await upkeep.database(host);
            const isSettled = bytesInUse === last;
            last = bytesInUse;
            return isSettled;
        },
        satisfied: (isSettled) => isSettled,
        describe: () => "it goes on",
        report: () => report(`${host}: forgetting old revisions`),
    });
}

/**
 * Asked after a defragmentation. Before it, pages that a compaction has freed may count as used until the next write, and a full
 * etcd takes none (`begin` in etcd's server/storage/backend/backend.go).
 */
async function refuseFull(host: string, { upkeep }: Keeping): Promise<void> {
    const { bytesInUse, quotaBytes } = await upkeep.database(host);
    if (quotaBytes === 0 || bytesInUse < quotaBytes * FULL_SHARE) return;
    const kinds = await upkeep.fill(host);
    throw new RefusedError(
        SUBJECT,
        [
            `${mebibytes(bytesInUse)} of ${mebibytes(quotaBytes)} are in use without old revisions, so the databases would be full again at once`,
            `most of it: ${kinds.map(inWords).join(", ")}`,
        ],
        "delete what is not needed, which etcd still takes (events, for example: `kubectl delete events --all --all-namespaces`), then run again; do not restart members while they are full",
    );
}

function inWords({ prefix, count, bytes }: KindSize): string {
    return `${count} ${prefix.replace(/^\/registry\//, "")} with about ${mebibytes(bytes)}`;
}
