import { ConfigError } from "../../../model/configError";
import type { ClusterInventory } from "../../../model/inventory";
import { QUORATE_REMEDIES } from "../../../model/remedies";
import { snapshotCall } from "../../../steps/snapshot/snapshotScripts";
import type { Distribution } from "./distributionShape";

/** A cluster that `pulumi up` has created. */
export const QUORATE: Distribution = {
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
