import type { ClusterInventory } from "../../../model/inventory";
import { MEMBER_START_DEADLINE, startMemberScript } from "../../../steps/restore/otherClusterScripts";
import type { Report } from "../../ports/report";
import { errorLine } from "../../base/errors";
import { openEtcdMaintenance } from "../etcd/maintenanceControl";
import { runDetached, type DetachedStep } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import type { Remote } from "../ssh/remote";

/** Starts a host's member and waits until it serves, which needs a quorum. */
export function startMemberStep(inventory: ClusterInventory, host: string): DetachedStep {
    return {
        unit: "quorate-start-etcd",
        script: startMemberScript(inventory, inventoryHost(inventory, host)),
        what: "starting etcd",
        deadline: MEMBER_START_DEADLINE,
    };
}

/**
 * Starts the members of a restored or recovered cluster. Alarms are stored in the database, so it would refuse writes as the old cluster
 * did, and a database that was full is as large as it was. Both are fixed before this returns. Idempotent.
 */
export async function startEtcd(
    remote: Remote,
    inventory: ClusterInventory,
    hosts: readonly string[],
    report: Report,
): Promise<void> {
    const start = (host: string) =>
        runDetached(remote, inventoryHost(inventory, host), startMemberStep(inventory, host), {
            report: (line) => report(`${host}: ${line}`),
        });
    const started = await Promise.allSettled(hosts.map(start));
    const failures = started.flatMap((each) => (each.status === "rejected" ? [errorLine(each.reason)] : []));
    if (failures.length > 0) throw new Error(failures.join("; "));
    const alarms = started.map((each) => (each.status === "fulfilled" ? each.value : "")).join();
    const etcdMaintenance = openEtcdMaintenance(remote, inventory);
    const [first = ""] = hosts;
    // Cleared first, because etcd refuses to compact while it has the alarm CORRUPT.
    if (alarms.includes("CORRUPT")) {
        report(
            "clearing the alarm CORRUPT that came with the data; if the data is the corrupt member's, restore an earlier snapshot",
        );
        await etcdMaintenance.disarm(first);
    }
    if (!alarms.includes("NOSPACE")) return;
    report("the data came with the alarm NOSPACE: compacting, defragmenting and clearing the alarm");
    const { revision } = await etcdMaintenance.database(first);
    for (const host of hosts) {
        await etcdMaintenance.compact(host, revision);
        await etcdMaintenance.defragment(host);
    }
    await etcdMaintenance.disarm(first);
}
