import { type ClusterInventory, hasApiServer, hasMember } from "../../../model/inventory";
import {
    API_SERVER_START_DEADLINE,
    START_API_SERVER_UNIT,
    STOP_API_SERVER_UNIT,
    stopApiServerScript,
} from "../../../steps/apiServer/apiServerScripts";
import { memberUnit } from "../../../steps/host/hostUnits";
import { memberProcess } from "../../../steps/members/memberProcess";
import {
    startControlPlaneScript,
    STOP_CONTROL_PLANE_UNIT,
    MEMBER_START_DEADLINE,
    startMemberScript,
} from "../../../steps/restore/otherClusterScripts";
import {
    CONTROL_PLANE_STOP_DEADLINE,
    MEMBER_STOP_DEADLINE,
    stopControlPlaneScript,
    stopMemberScript,
} from "../../../steps/restore/restoreScripts";
import type { RestoreChanges } from "../../ports/restore";
import { type DetachedStep, runDetached } from "../ssh/detachedStep";
import type { HostScripts } from "./hostScripts";
import type { Report } from "../../ports/report";
import { errorLine } from "../../base/errors";
import { openEtcdMaintenance } from "../etcd/maintenanceControl";
import { inventoryHost } from "../ssh/inventoryHost";
import type { Remote } from "../ssh/remote";

/** Stops and starts a host's API server and etcd member, whichever it has. */
export function serverChanges(
    { detach, at }: HostScripts,
    inventory: ClusterInventory,
): Pick<RestoreChanges, "stop" | "start"> {
    const isMemberAlone = (host: string) => !hasApiServer(inventory, host);
    const isStacked = (host: string) => hasMember(inventory, host);
    const unitOn = (host: string) =>
        isStacked(host) && memberUnit(inventory, at(host)) !== undefined
            ? memberProcess(inventory, at(host))
            : undefined;
    const stopStep = (host: string, isImmediate: boolean): DetachedStep => {
        if (isMemberAlone(host))
            return {
                unit: "quorate-stop-etcd",
                script: stopMemberScript(inventory, at(host)),
                what: "stopping etcd",
                deadline: MEMBER_STOP_DEADLINE,
            };
        return {
            unit: isStacked(host) ? STOP_CONTROL_PLANE_UNIT : STOP_API_SERVER_UNIT,
            script: isStacked(host)
                ? stopControlPlaneScript(inventory, isImmediate, at(host))
                : stopApiServerScript([], isImmediate, at(host)),
            what: isStacked(host) ? "stopping the API server and etcd" : "stopping the API server",
            deadline: CONTROL_PLANE_STOP_DEADLINE,
        };
    };
    const startServers = (host: string): DetachedStep => ({
        unit: START_API_SERVER_UNIT,
        script: startControlPlaneScript(at(host), unitOn(host)),
        what: isStacked(host) ? "starting etcd and the API server" : "starting the API server",
        deadline: API_SERVER_START_DEADLINE,
    });
    return {
        stop: async (host, report, how) => detach(host, stopStep(host, how?.isImmediate === true), report),
        start: async (host, report) =>
            detach(host, isMemberAlone(host) ? startMemberStep(inventory, host) : startServers(host), report),
    };
}

/** Starts a host's member and waits until it serves, which needs a quorum. */
function startMemberStep(inventory: ClusterInventory, host: string): DetachedStep {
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
