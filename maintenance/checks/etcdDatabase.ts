import { inventoryMembers } from "../../model/inventory";
import { valueOf } from "./facts/queryResult";
import { problem, warning, type Check, type Finding } from "../base/check";
import { etcdLag, type Observation } from "./facts/clusterFacts";

/**
 * The log entries that etcd keeps for a slow follower (its snapshot-catchup-entries). A follower further behind needs a
 * snapshot.
 */
const CATCH_UP_ENTRIES = 5000;
/**
 * The share of the quota from which quorate advises compaction and defragmentation. At the full quota, etcd rejects
 * writes.
 */
const QUOTA_SHARE = 0.8;
const DEFAULT_QUOTA_BYTES = 2 ** 31;

/** Databases keep up with the newest revision and stay below their quota. */
export const etcdDatabase: Check<Observation> = {
    name: "etcd-database",
    title: "every etcd member keeps up and has room",

    findings: (observation) =>
        inventoryMembers(observation.inventory).flatMap(({ name }) => [
            ...lag(observation, name),
            ...quota(observation, name),
        ]),
};

function lag({ facts }: Observation, host: string): Finding[] {
    const behind = etcdLag(facts.etcd, host, "revision");
    if (behind === undefined || behind <= CATCH_UP_ENTRIES) return [];
    return [
        problem({
            subject: host,
            found: `its etcd member is ${behind} revisions behind`,
            expected: `at most ${CATCH_UP_ENTRIES}`,
            next: "check its disk latency and its network to the leader",
        }),
    ];
}

function quota({ facts }: Observation, host: string): Finding[] {
    const status = valueOf(facts.etcd.status[host]);
    if (status === undefined) return [];
    const share = status.databaseBytes / (status.databaseQuotaBytes || DEFAULT_QUOTA_BYTES);
    const limit = status.databaseQuotaBytes === 0 ? "default quota (its own could not be read)" : "quota";
    if (share < QUOTA_SHARE) return [];
    return [
        warning({
            subject: host,
            found: `its etcd database fills ${Math.round(share * 100)} % of the ${limit}`,
            expected: `less than ${QUOTA_SHARE * 100} %`,
            next: "run `quorate etcd defrag`; after a burst of writes, run `quorate etcd compact` first",
        }),
    ];
}
