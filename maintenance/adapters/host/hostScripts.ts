import type { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import type { Report } from "../../ports/report";
import { runDetached, type DetachedStep } from "../ssh/detachedStep";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";

/** Runs scripts on a cluster's hosts, by host name. Each throws a RemoteError if its script fails. */
export type HostScripts = ReturnType<typeof openHostScripts>;

/** Runs scripts over SSH. @param short the default timeout of a script that is not detached */
export function openHostScripts(remote: Remote, inventory: ClusterInventory, short: Duration) {
    const at = (name: string): InventoryHost => inventoryHost(inventory, name);
    /** Runs a short script, and returns its output. */
    const run = (host: string, script: string, what: string, timeout = short) =>
        execOk(remote, at(host), script, { timeout, what });
    /** Like `run`, for a script whose input and output may contain secrets. */
    const secretly = (host: string, script: string, what: string, stdin = "", timeout = short) =>
        execOk(remote, at(host), script, { timeout, what, stdin, isOutputSecret: true });
    /** Runs a script as a systemd unit, which survives a lost connection, and returns its output. */
    const change = (host: string, step: DetachedStep, report?: Report) =>
        runDetached(remote, at(host), step, { report });
    /** Like `run`, for a script without a result. */
    const perform = async (...call: Parameters<typeof run>) => void (await run(...call));
    /** Like `change`, for a script without a result. */
    const detach = async (...call: Parameters<typeof change>) => void (await change(...call));
    return { at, run, secretly, change, perform, detach };
}
