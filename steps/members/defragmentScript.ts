import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import { etcdctl, findEtcdctl } from "../etcd/etcdctlCommand";
import { loadScript } from "../hostScript";
import { nodeLeaseFunctions } from "../kubelet/nodeLeaseScripts";
import { maintenanceScript } from "../maintenanceScript";
import { AS_POD, MEMBER } from "./memberProcess";

/** Only a last resort: the script itself fails as soon as a defragmentation stops making progress. */
export const DEFRAGMENT_DEADLINE = Duration.parse("24h");

/** Defragments the host's member, and keeps kubelet from killing it meanwhile (TRAPS 8). */
export function defragmentScript(inventory: ClusterInventory, host: InventoryHost): string {
    const settings = {
        ...MEMBER,
        ...AS_POD.settings,
        data: layoutOf(host).etcdDataDirectory,
        poll_seconds: 3,
        // kubeadm's liveness probes kill at the eighth failure in a row, which is 70 s after the first at the earliest.
        restart_seconds: 45,
        stall_seconds: 600,
    };
    const defragment = `${findEtcdctl(host)}defragment() { exec ${etcdctl(host, "defrag", undefined, DEFRAGMENT_DEADLINE.wholeSeconds)}; }`;
    return maintenanceScript(
        "etcd-defragment",
        settings,
        nodeLeaseFunctions(inventory, host.name),
        defragment,
        loadScript(__dirname, "defragment.sh"),
    );
}
