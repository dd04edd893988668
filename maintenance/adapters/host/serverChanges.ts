import type { ClusterInventory } from "../../../model/inventory";
import {
    API_SERVER_START_DEADLINE,
    START_API_SERVER_UNIT,
    STOP_API_SERVER_UNIT,
    stopApiServerScript,
} from "../../../steps/apiServer/apiServerScripts";
import { startControlPlaneScript, STOP_CONTROL_PLANE_UNIT } from "../../../steps/restore/otherClusterScripts";
import {
    CONTROL_PLANE_STOP_DEADLINE,
    MEMBER_STOP_DEADLINE,
    STOP_MEMBER,
    stopControlPlaneScript,
} from "../../../steps/restore/restoreScripts";
import type { RestoreChanges } from "../../cluster/restore";
import type { DetachedStep } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import type { HostScripts } from "./hostScripts";
import { startMemberStep } from "./startEtcd";

/** Stops and starts a host's API server and etcd member, whichever it has. */
export function serverChanges(
    { change }: HostScripts,
    inventory: ClusterInventory,
): Pick<RestoreChanges, "stop" | "start"> {
    const on = (host: string) => inventoryHost(inventory, host);
    const isMemberAlone = (host: string) => on(host).role === "etcd";
    const isStacked = inventory.etcd.topology !== "external";
    const stopStep = (host: string, isImmediate: boolean): DetachedStep => {
        if (isMemberAlone(host))
            return {
                unit: "quorate-stop-etcd",
                script: STOP_MEMBER,
                what: "stopping etcd",
                deadline: MEMBER_STOP_DEADLINE,
            };
        return {
            unit: isStacked ? STOP_CONTROL_PLANE_UNIT : STOP_API_SERVER_UNIT,
            script: isStacked
                ? stopControlPlaneScript(isImmediate, on(host))
                : stopApiServerScript([], isImmediate, on(host)),
            what: isStacked ? "stopping the API server and etcd" : "stopping the API server",
            deadline: CONTROL_PLANE_STOP_DEADLINE,
        };
    };
    const startServers = (host: string): DetachedStep => ({
        unit: START_API_SERVER_UNIT,
        script: startControlPlaneScript(on(host)),
        what: isStacked ? "starting etcd and the API server" : "starting the API server",
        deadline: API_SERVER_START_DEADLINE,
    });
    return {
        stop: async (host, report, how) => void (await change(host, stopStep(host, how?.isImmediate === true), report)),
        start: async (host, report) =>
            void (await change(
                host,
                isMemberAlone(host) ? startMemberStep(inventory, host) : startServers(host),
                report,
            )),
    };
}
