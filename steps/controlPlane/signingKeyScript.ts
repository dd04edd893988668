import { layoutOf } from "../../model/hostLayout";
import type { InventoryHost } from "../../model/inventory";
import { maintenanceScript } from "../maintenanceScript";
import { ROTATION } from "../keys/keyFunctions";

/** Prints a secret that is the same on all control planes: a digest of the service account key, which stays on the host. */
export function signingKeyScript(host: Pick<InventoryHost, "layout">): string {
    return maintenanceScript(
        "signing-key",
        { key_file: `${layoutOf(host).pkiDirectory}/sa.key`, ...ROTATION },
        // During a rotation, the control planes have only the old key in common.
        '[ ! -s "$rotation/trust/pki/sa.key" ] || key_file=$rotation/trust/pki/sa.key',
        '[ -s "$key_file" ] || { echo "$key_file is missing" >&2; exit 1; }',
        'set -o pipefail; { echo "quorate journal"; cat "$key_file"; } | sha256sum',
    );
}
