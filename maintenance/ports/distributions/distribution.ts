import type { ClusterInventory } from "../../../model/inventory";
import { type Remedies, QUORATE_REMEDIES } from "../../../model/remedies";
import type { Distribution } from "./distributionShape";
import { KUBEADM, KUBESPRAY } from "./kubeadm";
import { ConfigError } from "../../../model/configError";
import { snapshotCall } from "../../../steps/snapshot/snapshotScripts";

/** The distribution of a cluster. No other code reads `installer`. */
export function distributionOf({ installer }: Pick<ClusterInventory, "installer">): Distribution {
    return { quorate: QUORATE, kubeadm: KUBEADM, kubespray: KUBESPRAY }[installer ?? "quorate"];
}

/** The advice texts for this cluster's installer. */
export const remediesFor = (cluster: Pick<ClusterInventory, "installer">): Remedies => distributionOf(cluster).remedies;

/** A cluster that `pulumi up` has created. */
const QUORATE: Distribution = {
    name: "quorate",
    remedies: QUORATE_REMEDIES,
    limitOf: () => undefined,
    hasStack: true,
    pinsHosts: true,
    declaresVersions: true,
    hasAvailabilityGaps: false,
    stopsVipDaemon: false,
    writesManifests: true,
    defaultsToNodeProxies: false,
    endpointNames: ({ address, name }) => [address, name],
    snapshots: {
        areInstalled: true,
        require: requirePolicy,
        call: (words, inventory) => snapshotCall(words, inventory),
    },
    restore: { versionScript: "kubeadm version -o short", otherClusterBlockers: [], require() {} },
};

function requirePolicy({ snapshotPolicy, clusterName }: ClusterInventory): void {
    const message = `${clusterName} takes no snapshots; add an age public key to it, then pulumi up`;
    if (snapshotPolicy === null) throw new ConfigError("quorate:cluster", [{ path: "snapshots.recipients", message }]);
}
