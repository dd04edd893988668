import { RefusedError } from "../../base/errors";
import type { LogEntry, MemberData, MemberRemains } from "../../ports/recovery";

/** What is left of etcd on a host with a member. */
export interface SurvivingData extends Pick<MemberRemains, "dataProblem" | "joinProblem"> {
    readonly host: string;
    /** Whether the host is unreachable, or was reinstalled. */
    readonly isGone: boolean;
    /** Why it counts as gone. */
    readonly whyGone?: string;
    /** Undefined if the host has no data, or the operator has declared it lost. */
    readonly data: MemberData | undefined;
    /** A learner does not count towards quorum, and cannot be elected. Undefined if the member does not respond. */
    readonly isLearner?: boolean;
    /** Whether the member has the CORRUPT alarm. */
    readonly isCorrupt?: boolean;
    /** The newest entry in the member's log; undefined if it is unknown, or no other member has data. */
    readonly last?: LogEntry | undefined;
}

export interface RecoveryPlan {
    /** The host whose data the new cluster starts with. */
    readonly survivor: string;
    /** The other reachable hosts, which join the survivor as new members. */
    readonly others: readonly string[];
    /** The hosts that are treated as permanently lost. */
    readonly gone: readonly string[];
    /** Whether every member with data, including the survivor, has the CORRUPT alarm. */
    readonly isCorrupt?: true;
    /** Set if another voting member has data that is not known to be corrupt. */
    readonly hasAlternative?: true;
}

/**
 * Chooses the member with the newest log entry, as a Raft election does: it has every committed entry that the others
 * have. A corrupt member comes last. Pure.
 * @param members what is left of each declared member
 * @param readLog advice on finding out why a member is not running: `read ...`
 * @throws RefusedError if the operator should wait, or no data is left
 */
export function planRecovery(members: readonly SurvivingData[], readLog: string): RecoveryPlan {
    const alive = members.flatMap(({ host, data, last, isLearner = false, isCorrupt = false }) =>
        data === undefined || isLearner ? [] : [{ host, data, last, isCorrupt }],
    );
    // A restored cluster starts a new log, so the log of a host that has missed the restore looks newer.
    const identified = alive.filter(({ data }) => data.clusterId !== undefined);
    const clusters = [...Map.groupBy(identified, ({ data }) => data.clusterId ?? "").values()];
    if (clusters.length > 1)
        throw refusal(
            `the hosts have data of different etcd clusters (${clusters.map(namesOf).join("; ")}), as when one was off during a restore`,
            "name the hosts with the outdated data with --gone; they then join as new members",
        );
    const quorum = Math.floor(members.length / 2) + 1;
    if (alive.length >= quorum)
        throw refusal(
            `${namesOf(alive)} are reachable and have their data, which is enough for quorum`,
            `to see why etcd is not running, ${readLog}; if a member's data is permanently lost, name its host with --gone`,
        );
    const silent = alive.filter(({ last }) => last === undefined);
    if (alive.length > 1 && silent.length > 0)
        throw refusal(
            `it is unknown how new the data of ${namesOf(silent)} is, because etcd is not running there`,
            "run again when it does, which may take ten minutes after an interruption, or name these hosts with --gone",
        );
    const [best] = alive.toSorted((a, b) => Number(a.isCorrupt) - Number(b.isCorrupt) || newness(b.last, a.last));
    const learners = members.filter(({ data, isLearner = false }) => data !== undefined && isLearner);
    if (best === undefined && learners.length > 0)
        throw refusal(
            `only ${namesOf(learners)} has etcd data, and that member is a learner, which cannot be elected`,
            "bring a voting member back, or reinstall the hosts and restore a snapshot",
        );
    if (best === undefined)
        throw refusal(
            "no reachable host has etcd data",
            "restore a snapshot with `quorate restore`, after reinstalling any lost hosts",
        );
    // The survivor needs disk space for a working copy of its data, a copy for each temporary member that completes the
    // quorum, and the result.
    const wanted = best.data.size * (2 + Math.floor(members.length / 2));
    if (best.data.free < wanted)
        throw refusal(
            `${best.host} has ${mebi(best.data.free)} free on the disk of its etcd data`,
            `free up ${mebi(wanted)}`,
        );
    return {
        ...planWithSurvivor(best.host, members),
        ...(best.isCorrupt && { isCorrupt: true as const }),
        ...(alive.some((other) => other !== best && !other.isCorrupt) && { hasAlternative: true as const }),
    };
}

/** Completes the plan for a chosen survivor: which other hosts join it, and which are lost. */
export function planWithSurvivor(
    survivor: string,
    members: readonly Pick<SurvivingData, "host" | "isGone">[],
): RecoveryPlan {
    const rest = members.filter(({ host }) => host !== survivor);
    return {
        survivor,
        others: rest.filter(({ isGone }) => !isGone).map(({ host }) => host),
        gone: rest.filter(({ isGone }) => isGone).map(({ host }) => host),
    };
}

function refusal(why: string, next: string): RefusedError {
    return new RefusedError("recovery of etcd", [why], `nothing was changed; ${next}`);
}

/** Positive if the first entry is newer. */
function newness(a: LogEntry | undefined, b: LogEntry | undefined): number {
    if (a === undefined || b === undefined) return 0;
    return a.term - b.term || a.index - b.index;
}

function namesOf(members: readonly Pick<SurvivingData, "host">[]): string {
    return members.map(({ host }) => host).join(", ");
}

function mebi(bytes: number): string {
    return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}
