import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { Report } from "../../cluster/report";
import { runDetached, type DetachedStep } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";

/** Scripts on the hosts of a cluster, by their names. */
export interface HostScripts {
    /** Runs a short one and returns what it prints. @throws RemoteError when it fails */
    readonly run: (host: string, script: string, what: string, timeout?: Duration) => Promise<string>;
    /** Runs one that is followed to its end, whatever becomes of the connection, and returns what it prints. @throws RemoteError when it fails */
    readonly change: (host: string, step: DetachedStep, report?: Report) => Promise<string>;
}

/** Over SSH. @param short how long a script may take when nothing is said */
export function openHostScripts(remote: Remote, inventory: ClusterInventory, short: Duration): HostScripts {
    return {
        run: (host, script, what, timeout = short) =>
            execOk(remote, inventoryHost(inventory, host), script, { timeout, what }),
        change: (host, step, report) => runDetached(remote, inventoryHost(inventory, host), step, { report }),
    };
}
