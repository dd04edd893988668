import { inventoryMembers } from "../../../model/inventory";
import type { Remedies } from "../../../model/remedies";
import { openEtcdMaintenance } from "../../adapters/etcd/maintenanceControl";
import { systemClock } from "../../base/clock";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import type { ClusterOptions } from "../options/commonOptions";
import type { HostsOfCluster } from "../hostsOfCluster";
import { remediesFor } from "../../ports/distributions/distribution";
import { compareData, type Comparison } from "../../checks/facts/compareData";
import { printResult } from "../printResult";

/** Compares the members' data, and returns the exit status: 4 if one differs or is unreachable. @throws ConfigError */
export async function checkEtcd(
    { inventory, remote }: HostsOfCluster,
    options: ClusterOptions,
    io: Io,
): Promise<number> {
    const hosts = inventoryMembers(inventory).map(({ name }) => name);
    const comparison = await compareData(hosts, {
        etcdMaintenance: openEtcdMaintenance(remote, inventory),
        clock: systemClock,
        report: (line) => io.stderr.write(`quorate: ${line}\n`),
    });
    const unreachable = Object.entries(comparison.silent).map(([host, why]) => `${host} did not respond: ${why}`);
    const lines = [...inWords(comparison, hosts.length, remediesFor(inventory)), ...unreachable];
    printResult(io, options, comparison, () => lines.join("\n"));
    return comparison.different.length === 0 && unreachable.length === 0 ? EXIT.ok : EXIT.unhealthy;
}

/** What the members that responded have shown. */
function inWords({ revision, different, silent }: Comparison, all: number, remedies: Remedies): readonly string[] {
    const responded = all - Object.keys(silent).length;
    if (different.length === 0)
        return responded === 0 ? [] : [`${responded} of ${all} members have the same data at revision ${revision}`];
    if (different.length === responded)
        return [
            `the members of ${different.join(" and ")} have different data at revision ${revision}, and no majority agrees; compare them with a snapshot: \`quorate snapshot list\``,
        ];
    return different.map(
        (host) =>
            `${host}: its etcd member has different data from most members at revision ${revision}; ${remedies.replaceMember(host, true)}, which replaces its data with theirs`,
    );
}
