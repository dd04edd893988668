import type { EtcdStatus } from "../cluster/etcd";
import { valueOf } from "./answer";
import type { EtcdFacts } from "./clusterFacts";

/**
 * How many revisions the host's member is behind the newest one seen. The members are asked at slightly different moments,
 * so a busy cluster shows a small lag that is none.
 */
export function revisionLag(etcd: EtcdFacts, host: string): number | undefined {
    return lag(etcd, host, ({ revision }) => revision);
}

/** The same in entries of the log, which has changes of members and leases, too. */
export function raftLag(etcd: EtcdFacts, host: string): number | undefined {
    return lag(etcd, host, ({ raftIndex }) => raftIndex);
}

function lag({ status }: EtcdFacts, host: string, countOf: (status: EtcdStatus) => number): number | undefined {
    const own = valueOf(status[host]);
    if (own === undefined) return undefined;
    const all = Object.values(status).flatMap((answer) => (answer.answered ? [countOf(answer.value)] : []));
    return Math.max(...all) - countOf(own);
}
