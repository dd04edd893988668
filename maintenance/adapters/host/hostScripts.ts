import type { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import type { Report } from "../../ports/report";
import { runDetached, type DetachedStep } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";

/** Runs scripts on a cluster's hosts, by host name. */
export interface HostScripts {
    /** Runs a short script, and returns its output. @throws RemoteError if it fails */
    readonly run: (host: string, script: string, what: string, timeout?: Duration) => Promise<string>;
    /**
     * Runs a script as a systemd unit, which survives a lost connection, and returns its output.
     * @throws RemoteError if it fails
     */
    readonly change: (host: string, step: DetachedStep, report?: Report) => Promise<string>;
}

/** Runs scripts over SSH. @param short the default timeout of `run` */
export function openHostScripts(remote: Remote, inventory: ClusterInventory, short: Duration) {
    const at = (name: string): InventoryHost => inventoryHost(inventory, name);
    const run: HostScripts["run"] = (host, script, what, timeout = short) =>
        execOk(remote, at(host), script, { timeout, what });
    const change: HostScripts["change"] = (host, step, report) => runDetached(remote, at(host), step, { report });
    return { run, change, at };
}
