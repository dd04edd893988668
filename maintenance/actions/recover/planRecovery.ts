import { RefusedError } from "../../base/refusedError";
import type { LogEntry, MemberData, MemberRemains } from "../../cluster/recovery";

/** What is left of etcd on a host with a member. */
export interface Remnant extends Pick<MemberRemains, "dataProblem" | "joinProblem"> {
    readonly host: string;
    /** It does not answer, or was installed anew. */
    readonly isGone: boolean;
    /** Undefined where there is none, or a person says that it is lost. */
    readonly data: MemberData | undefined;
    /** It has no vote, so it counts for no quorum and cannot be elected. Undefined when it does not answer. */
    readonly isLearner?: boolean;
    /** It has the alarm CORRUPT. */
    readonly isCorrupt?: boolean;
    /** The newest in the member's log; undefined when nobody knows, or nobody else has data. */
    readonly last?: LogEntry | undefined;
}

export interface RecoveryPlan {
    /** Whose data the new cluster begins with. */
    readonly survivor: string;
    /** Those that live, and begin anew from it. */
    readonly others: readonly string[];
    /** Those that are given up. */
    readonly gone: readonly string[];
    /** The survivor has the alarm CORRUPT, as has every other one. */
    readonly isCorrupt?: true;
    /** Another voter has data that is not known to be corrupt. */
    readonly hasAlternative?: true;
}

/**
 * Chooses the member with the newest entry in its log, as an election does: it has all that the others have and was committed.
 * A corrupt member comes last. Pure.
 * @param remnants of all declared members
 * @param readLog how a person learns why one does not run: `read ...`
 * @throws RefusedError when waiting is right, or nothing is left
 */
export function planRecovery(remnants: readonly Remnant[], readLog: string): RecoveryPlan {
    const alive = remnants.flatMap(({ host, data, last, isLearner = false, isCorrupt = false }) =>
        data === undefined || isLearner ? [] : [{ host, data, last, isCorrupt }],
    );
    const quorum = Math.floor(remnants.length / 2) + 1;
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
    const learners = remnants.filter(({ data, isLearner = false }) => data !== undefined && isLearner);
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
    // The copy that is read, one for each member that stands in, and what is made of them.
    const wanted = best.data.size * (2 + Math.floor(remnants.length / 2));
    if (best.data.free < wanted)
        throw refusal(
            `${best.host} has ${mebi(best.data.free)} free on the disk of its etcd data`,
            `free up ${mebi(wanted)}`,
        );
    return {
        ...planAround(best.host, remnants),
        ...(best.isCorrupt && { isCorrupt: true as const }),
        ...(alive.some((other) => other !== best && !other.isCorrupt) && { hasAlternative: true as const }),
    };
}

/** What becomes of the others when this one's data is taken. */
export function planAround(survivor: string, remnants: readonly Pick<Remnant, "host" | "isGone">[]): RecoveryPlan {
    const rest = remnants.filter(({ host }) => host !== survivor);
    return {
        survivor,
        others: rest.filter(({ isGone }) => !isGone).map(({ host }) => host),
        gone: rest.filter(({ isGone }) => isGone).map(({ host }) => host),
    };
}

function refusal(why: string, next: string): RefusedError {
    return new RefusedError("recovery of etcd", [why], `nothing was changed; ${next}`);
}

/** Positive when the first is newer. */
function newness(a: LogEntry | undefined, b: LogEntry | undefined): number {
    if (a === undefined || b === undefined) return 0;
    return a.term - b.term || a.index - b.index;
}

function namesOf(remnants: readonly Pick<Remnant, "host">[]): string {
    return remnants.map(({ host }) => host).join(", ");
}

function mebi(bytes: number): string {
    return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}
