import type { ClusterInventory } from "../../../model/inventory";
import { RefusedError } from "../../base/refusedError";

/**
 * For what exchanges a member's data as only a control plane with a member of its own does it. Comes before anything is touched.
 * @param instead what to do then
 * @throws RefusedError where etcd has hosts of its own
 */
export function refuseExternalEtcd(command: string, { etcd }: Pick<ClusterInventory, "etcd">, instead: string): void {
    if (etcd.topology !== "external") return;
    throw new RefusedError(command, ["etcd has hosts of its own, where it cannot do this yet"], instead);
}
