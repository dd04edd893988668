import { dataFormat } from "../../command/commonOptions";
import { EXIT } from "../../base/exitCodes";
import { withHosts, type HostsOfCluster } from "../../command/hostsOfCluster";
import type { Io } from "../../base/io";
import { dataText } from "../../report/dataText";
import type { EtcdUpkeepOptions } from "./etcdUpkeepCommands";
import { changeEtcd } from "./keepingEtcd";
import { repairSpace } from "./repair";
import { won } from "./runEtcdDefrag";

/** Has etcd take writes again; returns the exit status. @throws ConfigError, LockHeldError, RefusedError, InterruptedError */
export function runEtcdRepair(options: EtcdUpkeepOptions, io: Io): Promise<number> {
    return withHosts(options, io, (cluster) => repairEtcd(cluster, options, io));
}

/** The same on a cluster that is open. */
export async function repairEtcd(cluster: HostsOfCluster, options: EtcdUpkeepOptions, io: Io): Promise<number> {
    const repaired = await changeEtcd(
        cluster,
        { command: "quorate etcd repair", borrows: true },
        options,
        io,
        repairSpace,
    );
    const { members, skipped } = repaired ?? { members: [], skipped: [] };
    const format = dataFormat(options);
    const end = repaired === undefined ? "etcd has no alarm, and nothing was changed" : "etcd takes writes again";
    const text = [...members.map(won), end].join("\n");
    io.stdout.write(format === undefined ? `${text}\n` : dataText({ members, skipped }, format));
    if (skipped.length === 0) return EXIT.ok;
    const next = "if etcd has the alarm again when it is back, run `quorate etcd repair` again";
    io.stderr.write(`quorate: ${skipped.join(" and ")} did not answer, and its database is as it was; ${next}\n`);
    return EXIT.ok;
}
