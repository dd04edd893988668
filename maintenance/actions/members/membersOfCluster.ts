import { ConfigError } from "../../../model/configError";
import { inventoryMembers, type ClusterInventory } from "../../../model/inventory";
import type { EtcdControl } from "../../cluster/etcd";
import type { MembershipChanges, MembershipReadings } from "../../cluster/membership";
import { askToBegin } from "../../command/agreement";
import { dataFormat } from "../../command/commonOptions";
import type { HostsOfCluster } from "../../command/hostsOfCluster";
import type { Io } from "../../base/io";
import { openEtcdControl } from "../../adapters/etcd/etcdControl";
import { openEtcd } from "../../adapters/etcd/etcdctl";
import { openMembership } from "../../adapters/etcd/membershipControl";
import type { Remote } from "../../adapters/ssh/remote";
import { dataText } from "../../report/dataText";
import { systemClock } from "../../base/clock";
import type { MemberOptions } from "./etcdMembersCommand";

/** A cluster whose members are asked over SSH. */
export interface Asked extends Pick<HostsOfCluster, "inventory"> {
    readonly remote: Remote;
}

/** What changes etcd's members. */
export interface MemberPorts {
    readonly etcd: EtcdControl;
    readonly membership: MembershipReadings & MembershipChanges;
}

export function openMembers({ remote, inventory }: Asked): MemberPorts {
    const etcd = openEtcd(remote);
    return {
        etcd: openEtcdControl(etcd, inventory, systemClock),
        membership: openMembership(etcd, inventory, systemClock),
    };
}

/** @throws ConfigError naming a host that has no member of etcd */
export function refuseOthers(inventory: ClusterInventory, host: string): void {
    const names = inventoryMembers(inventory).map(({ name }) => name);
    if (names.includes(host)) return;
    const message = `has no etcd member of ${inventory.clusterName}; write one of ${names.join(", ")}`;
    throw new ConfigError("command line", [{ path: host, message }]);
}

/** Whether to begin: a dry run only says what would be done, and a person is asked. @throws InterruptedError for a no */
export async function mayBegin(
    text: string,
    options: Pick<MemberOptions, "dryRun" | "yes" | "format" | "json">,
    io: Io,
): Promise<boolean> {
    const format = dataFormat(options);
    if (options.dryRun) io.stdout.write(format === undefined ? `${text}\n` : dataText({ plan: text }, format));
    else if (!options.yes && format === undefined && io.ask) await askToBegin(text, io.ask);
    return !options.dryRun;
}
