import { type ClusterInventory, hasApiServer, hasMember } from "../../../model/inventory";
import {
    API_SERVER_START_DEADLINE,
    START_API_SERVER_UNIT,
    STOP_API_SERVER_UNIT,
    stopApiServerScript,
} from "../../../steps/apiServer/apiServerScripts";
import { memberUnit } from "../../../steps/host/hostUnits";
import { memberProcess } from "../../../steps/members/memberProcess";
import { startControlPlaneScript, STOP_CONTROL_PLANE_UNIT } from "../../../steps/restore/otherClusterScripts";
import {
    CONTROL_PLANE_STOP_DEADLINE,
    MEMBER_STOP_DEADLINE,
    stopControlPlaneScript,
    stopMemberScript,
} from "../../../steps/restore/restoreScripts";
import type { RestoreChanges } from "../../ports/restore";
import type { DetachedStep } from "../ssh/detachedStep";
import type { HostScripts } from "./hostScripts";
import { startMemberStep } from "./startEtcd";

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
