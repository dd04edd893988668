import type { HaClusterArgs } from "../components/cluster/haCluster";
import type { PlainBackupsArgs } from "../components/workload/veleroArgs";
import { proxyEnvironment } from "../steps/proxy";

/** The settings and credentials for using a store from inside the cluster. */
export interface S3Access {
    readonly store: Omit<PlainBackupsArgs["store"], "folder">;
    /** The site's proxy variables, if any. */
    readonly env: Readonly<Record<string, string>>;
}

/** The access to each S3 snapshot store of a cluster, by the store's name. Secret. */
export function s3Access({
    config,
    snapshotSecrets,
}: Pick<HaClusterArgs, "config" | "snapshotSecrets">): Readonly<Record<string, S3Access>> {
    const variables = proxyEnvironment(config).map((variable) => /^(\w+)=(.*)$/.exec(variable)?.slice(1) ?? []);
    const env = Object.fromEntries(variables) as S3Access["env"];
    return Object.fromEntries(
        config.snapshots.stores.flatMap((one) => {
            if (one.kind !== "s3") return [];
            const { kind: _, name, ...place } = one;
            return [[name, { store: { ...place, secretAccessKey: snapshotSecrets?.stores?.[name] ?? "" }, env }]];
        }),
    );
}
