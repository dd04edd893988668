import { createHmac } from "node:crypto";
import type { Duration } from "../../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../../model/inventory";
import { signingKeyScript } from "../../../steps/controlPlane/signingKeyScript";
import type { RunMirror } from "../../ports/runStore";
import { fromAnyControlPlane } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";

/** Signs with an HMAC, whose key it reads once from the first control plane that responds. */
export function openSigner(remote: Remote, inventory: ClusterInventory, timeout: Duration): RunMirror["sign"] {
    let key: string | undefined;
    const readKey = async (host: InventoryHost) => {
        const what = "deriving the key that signs a run's journal";
        const printed = await execOk(remote, host, signingKeyScript(host), { timeout, what });
        const [digest] = /^[0-9a-f]{64}\b/m.exec(printed) ?? [];
        if (digest === undefined) throw new Error(`${host.name} has printed no digest while ${what}`);
        return digest;
    };
    return async (text) => {
        key ??= await fromAnyControlPlane(inventory, readKey);
        return createHmac("sha256", key).update(text).digest("hex");
    };
}
