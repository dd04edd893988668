import { Duration } from "../../../model/duration";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import { until } from "../../base/until";
import type { MemberHash, EtcdMaintenanceReadings } from "../../ports/etcdMaintenance";
import type { Report } from "../../ports/report";

/** A compaction reaches all members within a moment, and the next one follows minutes later. */
const DEADLINE = Duration.seconds(60);

/** A member's hash, or why it could not be read. */
export interface HashResult {
    readonly host: string;
    readonly hash?: MemberHash | undefined;
    readonly why?: string;
}

/** The result of comparing the data of all members at one revision. */
export interface Comparison {
    readonly revision: number;
    /** The hosts whose hash differs from the majority's; all of them if there is no majority. */
    readonly different: readonly string[];
    /** The errors of the members that did not respond, by host. */
    readonly silent: Readonly<Record<string, string>>;
}

/**
 * Detects data corruption by comparing every member's database hash at the same revision. Members that are compacted to
 * different revisions have different hashes for the same data, so it retries in that case.
 * @throws DeadlineError if the hashes do not become comparable
 */
export async function compareData(
    hosts: readonly string[],
    {
        etcdMaintenance,
        clock,
        report,
    }: { readonly etcdMaintenance: EtcdMaintenanceReadings; readonly clock: Clock; readonly report: Report },
): Promise<Comparison> {
    const { responses, revision } = await until({
        what: "all members to report the same revisions",
        deadline: DEADLINE,
        clock,
        observe: async () => {
            const revision = Math.max(...(await Promise.all(hosts.map((host) => revisionOf(host, etcdMaintenance)))));
            const responses = await Promise.all(hosts.map((host) => readHash(host, revision, etcdMaintenance)));
            return { responses, revision };
        },
        satisfied: (seen) => areComparable(seen.responses),
        describe: () => "a compaction ran meanwhile, or a member is behind",
        report: (line) => report(`retrying: ${line}`),
    });
    return {
        revision,
        different: divergentHosts(responses),
        silent: Object.fromEntries(responses.flatMap(({ host, why }) => (why === undefined ? [] : [[host, why]]))),
    };
}

/** Whether all members that responded have hashed the same range of revisions. */
function areComparable(responses: readonly HashResult[]): boolean {
    const hashes = responses.filter(({ why }) => why === undefined).map(({ hash }) => hash);
    const kinds = new Set(hashes.map((hash) => hash && `${hash.revision} ${hash.compactedTo}`));
    return !kinds.has(undefined) && kinds.size <= 1;
}

/**
 * The hosts whose hash differs from the majority's. Members that did not respond count toward the size of a majority.
 */
function divergentHosts(responses: readonly HashResult[]): readonly string[] {
    const hashes = responses.flatMap(({ host, hash }) => (hash === undefined ? [] : [{ host, hash: hash.hash }]));
    const countOf = (hash: number) => hashes.filter((other) => other.hash === hash).length;
    return hashes
        .filter(({ hash }) => countOf(hash) < hashes.length && countOf(hash) * 2 <= responses.length)
        .map(({ host }) => host);
}

/** 0 for a member that does not respond; the query for its hash then reports the error. */
function revisionOf(host: string, { database }: EtcdMaintenanceReadings): Promise<number> {
    return database(host).then(
        ({ revision }) => revision,
        () => 0,
    );
}

async function readHash(host: string, revision: number, { hash }: EtcdMaintenanceReadings): Promise<HashResult> {
    try {
        return { host, hash: await hash(host, revision) };
    } catch (error) {
        return { host, why: errorLine(error) };
    }
}
