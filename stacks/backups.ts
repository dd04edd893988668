import type { VeleroBackupsArgs } from "../components/workload/veleroArgs";
import { ConfigError } from "../model/configError";
import type { WorkloadsConfig } from "../model/workloadsConfig";
import type { S3Access } from "./s3Access";

type BackupsConfig = Pick<WorkloadsConfig, "cluster"> & { readonly backups: NonNullable<WorkloadsConfig["backups"]> };

/**
 * Converts the configured backups to the arguments of `VeleroBackups`, using one of the cluster's snapshot stores.
 * @param clusterName the prefix in the store, so that a recreated cluster finds its earlier backups
 * @param stores the output `snapshotStores` of the cluster's stack; undefined if it has none
 * @throws ConfigError if no store has the configured name
 */
export function backupsArgs(
    { cluster, backups }: BackupsConfig,
    clusterName: string,
    stores: Readonly<Record<string, S3Access>> = {},
): VeleroBackupsArgs {
    const { store: name, ...settings } = backups;
    const found = stores[name];
    if (found !== undefined)
        return { ...settings, env: found.env, store: { ...found.store, folder: `velero/${clusterName}` } };
    const known = Object.keys(stores).join(", ") || "none";
    const message = `${name} is no s3 store of the snapshots of the stack "${cluster}", which has ${known}; write one of them, or add it there and run \`pulumi up --stack ${cluster}\``;
    throw new ConfigError("quorate:workloads", [{ path: "backups.store", message }]);
}
