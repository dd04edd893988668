import type { EtcdStatus } from "../../ports/etcd";
import { valueOf } from "./queryResult";
import type { EtcdFacts } from "./clusterFacts";

/**
 * How many revisions the host's member is behind the newest one. Members are queried at slightly different moments, so
 * a busy cluster shows a small apparent lag.
 */
export function revisionLag(etcd: EtcdFacts, host: string): number | undefined {
    return lag(etcd, host, ({ revision }) => revision);
}

/** The lag in Raft log entries, which also cover membership changes and leases. */
export function raftLag(etcd: EtcdFacts, host: string): number | undefined {
    return lag(etcd, host, ({ raftIndex }) => raftIndex);
}

function lag({ status }: EtcdFacts, host: string, countOf: (status: EtcdStatus) => number): number | undefined {
    const own = valueOf(status[host]);
    if (own === undefined) return undefined;
    const all = Object.values(status).flatMap((answer) => (answer.answered ? [countOf(answer.value)] : []));
    return Math.max(...all) - countOf(own);
}
