import * as kubernetes from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ClusterInventory } from "../model/inventory";

/**
 * The Kubernetes provider for a cluster. Without an identifier, a changed address in the kubeconfig would count as
 * another cluster, and all objects would be recreated.
 */
export function clusterProvider(
    kubeconfig: pulumi.Input<string>,
    { foundingId }: Pick<ClusterInventory, "foundingId">,
): kubernetes.Provider {
    return new kubernetes.Provider("cluster", { kubeconfig, ...(foundingId && { clusterIdentifier: foundingId }) });
}
