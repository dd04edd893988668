import type { ClusterInventory } from "../../../model/inventory";
import type { Remedies } from "../../../model/remedies";
import type { Distribution } from "./distributionShape";
import { KUBEADM, KUBESPRAY } from "./kubeadm";
import { QUORATE } from "./quorate";

/** The distribution of a cluster. No other code reads `installer`. */
export function distributionOf({ installer }: Pick<ClusterInventory, "installer">): Distribution {
    return { quorate: QUORATE, kubeadm: KUBEADM, kubespray: KUBESPRAY }[installer ?? "quorate"];
}

/** The advice texts for this cluster's installer. */
export const remediesFor = (cluster: Pick<ClusterInventory, "installer">): Remedies => distributionOf(cluster).remedies;
