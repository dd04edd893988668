import type { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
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
export function openHostScripts(remote: Remote, inventory: ClusterInventory, short: Duration) {
    const at = (name: string): InventoryHost => inventoryHost(inventory, name);
    const run: HostScripts["run"] = (host, script, what, timeout = short) =>
        execOk(remote, at(host), script, { timeout, what });
    const change: HostScripts["change"] = (host, step, report) => runDetached(remote, at(host), step, { report });
    return { run, change, at };
}
