import { layoutOf } from "../../model/hostLayout";
import type { InventoryHost } from "../../model/inventory";
import { maintenanceScript } from "../maintenanceScript";

/** Prints a secret that is the same on all control planes: a digest of the service account key, which stays on the host. */
export function signingKeyScript(host: Pick<InventoryHost, "layout">): string {
    return maintenanceScript(
        "signing-key",
        { key_file: `${layoutOf(host).pkiDirectory}/sa.key` },
        '[ -s "$key_file" ] || { echo "$key_file is missing" >&2; exit 1; }',
        'set -o pipefail; { echo "quorate journal"; cat "$key_file"; } | sha256sum',
    );
}
