import { type ClusterInventory, INVENTORY_RECORD } from "../../model/inventory";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import type { HostScript } from "../hostScript";
import { yamlDocuments } from "../yaml";

/**
 * The step that also stores the inventory in the cluster, where a host removal and an etcd restore can read it with
 * only SSH to a control plane.
 */
export function renderInventoryRecord(inventory: ClusterInventory): HostScript {
    const { namespace, name, key } = INVENTORY_RECORD;
    const file = `${SETTINGS_DIRECTORY}/inventory.yaml`;
    const record = {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { namespace, name },
        data: { [key]: `${JSON.stringify(inventory, undefined, 1)}\n` },
    };
    return {
        step: "inventory",
        settings: { record: file },
        files: [{ path: file, mode: "0600", content: yamlDocuments([record]) }],
        body: `export KUBECONFIG=/etc/kubernetes/admin.conf
wait_for 60 "the cluster to take its inventory" kubectl --request-timeout=10s apply --server-side --force-conflicts --field-manager=quorate -f "$record"`,
    };
}
