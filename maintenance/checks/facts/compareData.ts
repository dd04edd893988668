import { Duration } from "../../../model/duration";
import type { Clock } from "../../base/clock";
import { queryEach } from "../../base/concurrently";
import { until } from "../../base/until";
import type { MemberHash, EtcdMaintenanceReadings } from "../../ports/etcdMaintenance";
import type { Report } from "../../ports/report";

/** A compaction reaches all members within a moment, and the next one follows minutes later. */
const DEADLINE = Duration.seconds(60);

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
    const { revision, answers, failed } = await until({
        what: "all members to report the same revisions",
        deadline: DEADLINE,
        clock,
        observe: async () => {
            const revision = Math.max(...(await Promise.all(hosts.map((host) => revisionOf(host, etcdMaintenance)))));
            return { revision, ...(await queryEach(hosts, (host) => etcdMaintenance.hash(host, revision))) };
        },
        satisfied: (seen) => areComparable(Object.values(seen.answers)),
        describe: () => "a compaction ran meanwhile, or a member is behind",
        report: (line) => report(`retrying: ${line}`),
    });
    return {
        revision,
        different: divergentHosts(hosts, answers),
        silent: Object.fromEntries(Object.entries(failed).sort(([a], [b]) => hosts.indexOf(a) - hosts.indexOf(b))),
    };
}

/** Whether all members that responded have hashed the same range of revisions. */
function areComparable(hashes: readonly (MemberHash | undefined)[]): boolean {
    const kinds = new Set(hashes.map((hash) => hash && `${hash.revision} ${hash.compactedTo}`));
    return !kinds.has(undefined) && kinds.size <= 1;
}

/**
 * The hosts whose hash differs from the majority's. Members that did not respond count toward the size of a majority.
 */
function divergentHosts(hosts: readonly string[], hashes: Readonly<Record<string, MemberHash | undefined>>): string[] {
    const responded = hosts.filter((host) => hashes[host]?.hash !== undefined);
    return responded.filter((host) => {
        const agreeing = responded.filter((other) => hashes[other]?.hash === hashes[host]?.hash).length;
        return agreeing < responded.length && agreeing * 2 <= hosts.length;
    });
}

/** 0 for a member that does not respond; the query for its hash then reports the error. */
function revisionOf(host: string, { database }: EtcdMaintenanceReadings): Promise<number> {
    return database(host).then(
        ({ revision }) => revision,
        () => 0,
    );
}
