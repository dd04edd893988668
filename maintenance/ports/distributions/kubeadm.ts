import { ConfigError } from "../../../model/configError";
import { limitOf } from "../../../model/installers";
import {
    type ClusterInventory,
    hasMember,
    type InventoryHost,
    inventoryHosts,
    inventoryMembers,
} from "../../../model/inventory";
import { KUBEADM_REMEDIES, KUBESPRAY_REMEDIES } from "../../../model/remedies";
import { MANUAL_RESTORE, SHOW_API_VERSION, uninstalledCall } from "../../../steps/snapshot/uninstalledProgram";
import { RefusedError } from "../../base/errors";
import type { Distribution } from "./distributionShape";

/**
 * Why a snapshot is not restored to another cluster: that would rewrite the installer's encryption file and add-ons.
 */
const ONLY_SAME_CLUSTER =
    "with another installer's cluster, a snapshot is restored only to the cluster that took it; move objects with `quorate export` and `quorate import`";

/** A cluster that its operator has created with kubeadm. */
export const KUBEADM: Distribution = {
    name: "kubeadm",
    remedies: KUBEADM_REMEDIES,
    limitOf: (command) => limitOf(command, "kubeadm"),
    hasStack: false,
    pinsHosts: false,
    declaresVersions: false,
    hasAvailabilityGaps: true,
    stopsVipDaemon: true,
    writesManifests: false,
    defaultsToNodeProxies: false,
    // The certificate may have only the endpoint's name, which may resolve only on the nodes.
    endpointNames: ({ address, name }) => [name ?? address],
    snapshots: { areInstalled: false, require() {}, call: snapshotCall },
    restore: { versionScript: SHOW_API_VERSION, otherClusterBlockers: [ONLY_SAME_CLUSTER], require: requireStacked },
};

function snapshotCall(words: readonly string[], inventory: ClusterInventory, host: InventoryHost): string {
    if (words[0]?.startsWith("create") && (inventory.snapshotRecipients ?? []).length === 0) {
        const message = "is missing; create a key with `age-keygen -o snapshots.key`, and list its public key here";
        throw new ConfigError("cluster file", [{ path: "snapshots.recipients", message }]);
    }
    return uninstalledCall(words, inventory, host);
}

function requireStacked(inventory: ClusterInventory): void {
    const reasons = inventoryMembers(inventory)
        .filter(({ role }) => role !== "control-plane")
        .map(({ name }) => `etcd on ${name} is not on a control plane`);
    const without = inventoryHosts(inventory, "control-plane").filter(({ name }) => !hasMember(inventory, name));
    if (reasons.length === 0)
        reasons.push(...without.map(({ name }) => `the control plane ${name} has no etcd member`));
    if (reasons.length > 0) throw new RefusedError("restore", reasons, `nothing was changed; ${MANUAL_RESTORE}`);
}

/** Kubespray runs kubeadm. Its paths and units are in each host's layout. */
export const KUBESPRAY: Distribution = {
    ...KUBEADM,
    name: "kubespray",
    remedies: KUBESPRAY_REMEDIES,
    limitOf: (command) => limitOf(command, "kubespray"),
    defaultsToNodeProxies: true,
};
