import { hostLayoutSchema, type HostLayout } from "../../model/hostLayout";
import type { ClusterInventory } from "../../model/inventory";
import { sampleInventory } from "./sampleCluster";

/** The sample cluster as another installer has created it, with this layout on every host. */
export function kubeadmInventory(layout: Partial<HostLayout> = {}): ClusterInventory {
    const inventory = sampleInventory();
    delete inventory.release;
    delete inventory.foundingId;
    return {
        ...inventory,
        installer: "kubeadm",
        hosts: inventory.hosts.map((host) => ({ ...host, layout: hostLayoutSchema.parse(layout) })),
        network: { ...inventory.network, mode: "none" },
        snapshotPolicy: null,
    };
}
