import { openEtcdControl } from "../../adapters/etcd/etcdControl";
import { openClusterEtcd } from "../../adapters/etcd/emptyCluster";
import { systemClock } from "../../base/clock";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import type { ClusterOptions } from "../options/commonOptions";
import type { HostsOfCluster } from "../hostsOfCluster";
import { etcdFacts } from "../../checks/facts/gatherFacts";
import { memberTable } from "../../report/memberList";
import { etcdRows } from "../../report/statusRows";
import { printResult } from "../printResult";

/** Prints every member and returns the exit status: 4 when one is not healthy. @throws ConfigError */
export async function listMembers(
    { inventory, remote }: HostsOfCluster,
    options: Pick<ClusterOptions, "timeout" | "format" | "json">,
    io: Io,
): Promise<number> {
    const etcd = await etcdFacts(
        inventory,
        openEtcdControl(openClusterEtcd(remote, inventory), inventory, systemClock),
        options.timeout,
    );
    const list = { cluster: inventory.clusterName, members: etcdRows({ inventory, facts: { etcd } }) };
    printResult(io, options, list, (paint) => memberTable(list, paint));
    return list.members.every(({ healthy }) => healthy) ? EXIT.ok : EXIT.unhealthy;
}
