import { Duration } from "../../model/duration";
import { type HostLayout, layoutOf } from "../../model/hostLayout";
import { etcdctl, findEtcdctl } from "../etcd/etcdctlCommand";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { AS_POD, MEMBER } from "./memberProcess";

/** Only a last resort: a defragmentation fails when it stops making progress. */
export const DEFRAGMENT_DEADLINE = Duration.parse("24h");

/** Defragments the host's member, and keeps kubelet from killing it meanwhile (TRAPS 8). @param node the host's name */
export function defragmentScript(node: string, layout?: HostLayout): string {
    const host = { name: node, layout };
    const settings = {
        ...MEMBER,
        ...AS_POD.settings,
        data: layoutOf(host).etcdDataDirectory,
        node,
        poll_seconds: 3,
        // kubeadm's liveness probes kill at the eighth failure in a row, which is 70 s after the first at the earliest.
        restart_seconds: 45,
        stall_seconds: 600,
    };
    const defragment = `${findEtcdctl(host)}defragment() { exec ${etcdctl(host, "defrag", undefined, DEFRAGMENT_DEADLINE.wholeSeconds)}; }`;
    return maintenanceScript("etcd-defragment", settings, defragment, loadScript(__dirname, "defragment.sh"));
}
