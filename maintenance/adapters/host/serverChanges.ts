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
import type { DetachedStep } from "../ssh/detachedStep";
import type { HostScripts } from "./hostScripts";
import { errorLine } from "../../base/errors";
import type { EtcdMaintenance } from "../../ports/etcdMaintenance";

/** Stops and starts a host's API server and etcd member, whichever it has. */
export function serverChanges(
    { change, detach, at }: HostScripts,
    inventory: ClusterInventory,
    etcdMaintenance: EtcdMaintenance,
): Pick<RestoreChanges, "stop" | "start" | "startEtcd"> {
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
    /** Waits until the member serves, which needs a quorum. */
    const startMember = (host: string): DetachedStep => ({
        unit: "quorate-start-etcd",
        script: startMemberScript(inventory, at(host)),
        what: "starting etcd",
        deadline: MEMBER_START_DEADLINE,
    });
    const startServers = (host: string): DetachedStep => ({
        unit: START_API_SERVER_UNIT,
        script: startControlPlaneScript(at(host), unitOn(host)),
        what: isStacked(host) ? "starting etcd and the API server" : "starting the API server",
        deadline: API_SERVER_START_DEADLINE,
    });
    return {
        stop: async (host, report, how) => detach(host, stopStep(host, how?.isImmediate === true), report),
        start: async (host, report) =>
            detach(host, isMemberAlone(host) ? startMember(host) : startServers(host), report),
        // Alarms are stored in the database, so a restored or recovered cluster would refuse writes as the old one did,
        // and a database that was full is as large as it was. Both are fixed before this returns.
        async startEtcd(hosts, report) {
            const start = (host: string) => change(host, startMember(host), (line) => report(`${host}: ${line}`));
            const started = await Promise.allSettled(hosts.map(start));
            const failures = started.flatMap((each) => (each.status === "rejected" ? [errorLine(each.reason)] : []));
            if (failures.length > 0) throw new Error(failures.join("; "));
            const alarms = started.map((each) => (each.status === "fulfilled" ? each.value : "")).join();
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
        },
    };
}
