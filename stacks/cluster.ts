import * as pulumi from "@pulumi/pulumi";
import { HaCluster } from "../components/cluster/haCluster";
import { clusterArgs } from "../components/cluster/settings/clusterArgs";
import { s3Access } from "./s3Access";

/**
 * The stack that creates a cluster. It exports the inventory that `quorate` reads and, as secrets, the administrator's
 * kubeconfig and the credentials of its S3 snapshot stores.
 */
export async function clusterStack() {
    const args = await clusterArgs();
    const { inventory, kubeconfig } = new HaCluster(args.config.name, args);
    return { inventory, kubeconfig, snapshotStores: pulumi.secret(s3Access(args)) };
}
