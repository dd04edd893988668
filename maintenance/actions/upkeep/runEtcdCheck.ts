import { inventoryMembers } from "../../../model/inventory";
import { dataFormat, type ClusterOptions } from "../../command/commonOptions";
import { EXIT } from "../../base/exitCodes";
import { withHosts, type HostsOfCluster } from "../../command/hostsOfCluster";
import type { Io } from "../../base/io";
import { dataText } from "../../report/dataText";
import { compareData, type Comparison } from "./compareData";
import { openKeeping } from "./keepingEtcd";

/** Compares the members' data and returns the exit status: 4 when one differs or was not heard. @throws ConfigError */
export function runEtcdCheck(options: ClusterOptions, io: Io): Promise<number> {
    return withHosts(options, io, (cluster) => checkEtcd(cluster, options, io));
}

/** The same on a cluster that is open. */
export async function checkEtcd(cluster: HostsOfCluster, options: ClusterOptions, io: Io): Promise<number> {
    const hosts = inventoryMembers(cluster.inventory).map(({ name }) => name);
    const comparison = await compareData(hosts, openKeeping(cluster, io));
    const format = dataFormat(options);
    const text = () => `${inWords(comparison, hosts.length).join("\n")}\n`;
    io.stdout.write(format === undefined ? text() : dataText(comparison, format));
    const isSame = comparison.different.length === 0 && Object.keys(comparison.silent).length === 0;
    return isSame ? EXIT.ok : EXIT.unhealthy;
}

function inWords({ revision, different, silent }: Comparison, all: number): readonly string[] {
    const unheard = Object.entries(silent).map(([host, why]) => `${host} was not heard: ${why}`);
    const heard = all - unheard.length;
    if (different.length === 0)
        return [
            ...(heard === 0 ? [] : [`${heard} of ${all} members have the same data at revision ${revision}`]),
            ...unheard,
        ];
    if (different.length === heard)
        return [
            `the members of ${different.join(" and ")} have different data at revision ${revision}, and no majority says whose is right; compare them with a snapshot: \`quorate snapshot list\``,
            ...unheard,
        ];
    return [
        ...different.map(
            (host) =>
                `${host}: its etcd member has other data than most members at revision ${revision}; run \`quorate etcd replace ${host} --even-healthy\`, which gives it theirs`,
        ),
        ...unheard,
    ];
}
