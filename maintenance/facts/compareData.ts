import { Duration } from "../../model/duration";
import type { Clock } from "../base/clock";
import { errorLine } from "../base/errorLine";
import { until } from "../base/until";
import type { MemberHash, UpkeepReadings } from "../cluster/etcdUpkeep";
import type { Report } from "../cluster/report";

/** A compaction reaches all members within a moment; the next one comes minutes later. */
const DEADLINE = Duration.seconds(60);

/** A member and what its data comes to, or why nobody knows. */
export interface Heard {
    readonly host: string;
    readonly hash?: MemberHash | undefined;
    readonly why?: string;
}

/** What came out of comparing the data of all members at one revision. */
export interface Comparison {
    readonly revision: number;
    /** Hosts whose data is not that of most members; all of them when there is no such majority. */
    readonly different: readonly string[];
    /** Why members gave no answer, by host. */
    readonly silent: Readonly<Record<string, string>>;
}

/**
 * Compares the data of all members at one revision (F14). Members that were compacted to different revisions have different hashes
 * of the same data, and are asked again.
 * @throws DeadlineError when they cannot be compared
 */
export async function compareData(
    hosts: readonly string[],
    { upkeep, clock, report }: { readonly upkeep: UpkeepReadings; readonly clock: Clock; readonly report: Report },
): Promise<Comparison> {
    const { heard, revision } = await until({
        what: "all members to report the same revisions",
        deadline: DEADLINE,
        clock,
        observe: async () => {
            const revision = Math.max(...(await Promise.all(hosts.map((host) => revisionOf(host, upkeep)))));
            const heard = await Promise.all(hosts.map((host) => hear(host, revision, upkeep)));
            return { heard, revision };
        },
        satisfied: (seen) => areComparable(seen.heard),
        describe: () => "a compaction ran meanwhile, or a member is behind",
        report: (line) => report(`retrying: ${line}`),
    });
    return {
        revision,
        different: differentOnes(heard),
        silent: Object.fromEntries(heard.flatMap(({ host, why }) => (why === undefined ? [] : [[host, why]]))),
    };
}

/** Whether every member that answers was asked about the same: pure. */
function areComparable(heard: readonly Heard[]): boolean {
    const answers = heard.filter(({ why }) => why === undefined).map(({ hash }) => hash);
    const kinds = new Set(answers.map((hash) => hash && `${hash.revision} ${hash.compactedTo}`));
    return !kinds.has(undefined) && kinds.size <= 1;
}

/** Whose data is not that of most members, where it is not all the same: pure. Those that were not heard may have any. */
function differentOnes(heard: readonly Heard[]): readonly string[] {
    const answers = heard.flatMap(({ host, hash }) => (hash === undefined ? [] : [{ host, hash: hash.hash }]));
    const countOf = (hash: number) => answers.filter((other) => other.hash === hash).length;
    return answers
        .filter(({ hash }) => countOf(hash) < answers.length && countOf(hash) * 2 <= heard.length)
        .map(({ host }) => host);
}

/** 0 for a member that does not answer: the question for its hash tells why. */
function revisionOf(host: string, { database }: UpkeepReadings): Promise<number> {
    return database(host).then(
        ({ revision }) => revision,
        () => 0,
    );
}

async function hear(host: string, revision: number, { hash }: UpkeepReadings): Promise<Heard> {
    try {
        return { host, hash: await hash(host, revision) };
    } catch (error) {
        return { host, why: errorLine(error) };
    }
}
