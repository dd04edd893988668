import { limitOf } from "../../../model/installers";
import { KUBESPRAY_REMEDIES } from "../../../model/remedies";
import type { Distribution } from "./distributionShape";
import { KUBEADM } from "./kubeadm";

/** Kubespray runs kubeadm. Its paths and units are in each host's layout. */
export const KUBESPRAY: Distribution = {
    ...KUBEADM,
    name: "kubespray",
    remedies: KUBESPRAY_REMEDIES,
    limitOf: (command) => limitOf(command, "kubespray"),
    defaultsToNodeProxies: true,
};
