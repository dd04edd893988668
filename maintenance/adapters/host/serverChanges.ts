import type { ClusterInventory } from "../../../model/inventory";
import {
    API_SERVER_START_DEADLINE,
    API_SERVER_STOP_DEADLINE,
    START_API_SERVER_UNIT,
    STOP_API_SERVER_UNIT,
    stopApiServerScript,
} from "../../../steps/apiServer/apiServerScripts";
import { START_CONTROL_PLANE } from "../../../steps/restore/otherClusterScripts";
import {
    CONTROL_PLANE_STOP_DEADLINE,
    MEMBER_STOP_DEADLINE,
    STOP_CONTROL_PLANE,
    STOP_MEMBER,
} from "../../../steps/restore/restoreScripts";
import type { RestoreChanges } from "../../cluster/restore";
import type { DetachedStep } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import type { HostScripts } from "./hostScripts";
import { startMemberStep } from "./startEtcd";

/** How what a host has of the cluster's servers ends, and begins again. */
interface Servers {
    readonly stop: DetachedStep;
    readonly start: DetachedStep;
}

/** An API server and its etcd member, one of them alone, whatever a host has. */
export function serverChanges(
    { change }: HostScripts,
    inventory: ClusterInventory,
): Pick<RestoreChanges, "stop" | "start"> {
    const on = (name: string): Servers => {
        if (inventoryHost(inventory, name).role === "etcd") return MEMBER_ALONE(inventory);
        return inventory.etcd.topology === "external" ? SERVER_ALONE : BOTH;
    };
    return {
        stop: (host, report) => change(host, on(host).stop, report),
        start: (host, report) => change(host, on(host).start, report),
    };
}

const startServer = (what: string): DetachedStep => ({
    unit: START_API_SERVER_UNIT,
    script: START_CONTROL_PLANE,
    what,
    deadline: API_SERVER_START_DEADLINE,
});

const BOTH: Servers = {
    stop: {
        unit: "quorate-stop-control-plane",
        script: STOP_CONTROL_PLANE,
        what: "stopping API server and etcd",
        deadline: CONTROL_PLANE_STOP_DEADLINE,
    },
    start: startServer("starting etcd and the API server"),
};

/** etcd has hosts of its own. */
const SERVER_ALONE: Servers = {
    stop: {
        unit: STOP_API_SERVER_UNIT,
        script: stopApiServerScript([]),
        what: "stopping the API server",
        deadline: API_SERVER_STOP_DEADLINE,
    },
    start: startServer("starting the API server"),
};

const MEMBER_ALONE = (inventory: ClusterInventory): Servers => ({
    stop: { unit: "quorate-stop-etcd", script: STOP_MEMBER, what: "stopping etcd", deadline: MEMBER_STOP_DEADLINE },
    start: startMemberStep(inventory),
});
