import { type ClusterInventory, inventoryMembers } from "../../../model/inventory";
import { MANUAL_RESTORE } from "../../../steps/snapshot/uninstalledProgram";
import { RefusedError } from "../../base/refusedError";

/** Why state moves between clusters only if quorate has created both: that rewrites the encryption file and the add-ons. */
export const ONLY_SAME_CLUSTER =
    "with another installer's cluster, a snapshot is restored only to the cluster that took it; move objects with `quorate export` and `quorate import`";

/** @throws RefusedError for another installer's etcd, unless it runs as static pods on the control planes */
export function requireRestorable(inventory: ClusterInventory): void {
    if (inventory.installer === undefined) return;
    const reasons = inventoryMembers(inventory).flatMap(({ name, role, layout }) => {
        if (layout?.etcdUnit !== undefined)
            return [`etcd on ${name} is the unit ${layout.etcdUnit}, which could start while its data is replaced`];
        return role === "etcd" ? [`etcd on ${name} is not on a control plane`] : [];
    });
    if (reasons.length > 0) throw new RefusedError("restore", reasons, `nothing was changed; ${MANUAL_RESTORE}`);
}
