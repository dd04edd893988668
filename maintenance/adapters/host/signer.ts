import { createHmac } from "node:crypto";
import type { Duration } from "../../../model/duration";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import { signingKeyScript } from "../../../steps/controlPlane/signingKeyScript";
import { errorLine } from "../../base/errors";
import type { RunMirror } from "../../ports/runStore";
import { execOk, type Remote } from "../ssh/remote";

/** Signs with an HMAC, whose key it reads once from the first control plane that responds. */
export function openSigner(remote: Remote, inventory: ClusterInventory, timeout: Duration): RunMirror["sign"] {
    let key: string | undefined;
    const readKey = () =>
        Promise.any(
            inventoryHosts(inventory, "control-plane").map(async (host) => {
                const what = "deriving the key that signs a run's journal";
                const [digest] =
                    /^[0-9a-f]{64}\b/m.exec(await execOk(remote, host, signingKeyScript(host), { timeout, what })) ??
                    [];
                if (digest === undefined) throw new Error(`${host.name} has printed no digest while ${what}`);
                return digest;
            }),
        ).catch(({ errors }: AggregateError) => {
            throw new Error(`${errors.map(errorLine).join("; ")}; expected a control plane to respond over SSH`);
        });
    return async (text) => {
        key ??= await readKey();
        return createHmac("sha256", key).update(text).digest("hex");
    };
}
