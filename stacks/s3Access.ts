import type { HaClusterArgs } from "../components/cluster/haCluster";
import type { PlainBackupsArgs } from "../components/workload/veleroArgs";
import { proxyEnvironment } from "../steps/proxy";

/** What it takes to use a store from within the cluster. */
export interface S3Access {
    readonly store: Omit<PlainBackupsArgs["store"], "folder">;
    /** Names the site's proxy, if there is one. */
    readonly env: Readonly<Record<string, string>>;
}

/** By the store's name, what opens the S3 stores of a cluster's snapshots. Secret. */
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
