import { ConfigError } from "../../model/configError";
import type { ClusterInventory } from "../../model/inventory";
import { readStackOutputs } from "../adapters/pulumi/stackOutputs";
import type { Remote, Tunnels } from "../adapters/ssh/remote";
import { openSsh } from "../adapters/ssh/ssh";
import { openSnapshots } from "../adapters/host/snapshotProgram";
import { systemClock } from "../base/clock";
import type { SnapshotCluster } from "../cluster/findSnapshot";
import { outputsSource, sshIdentity } from "./clusterSource";
import type { ClusterOptions } from "./commonOptions";
import type { Io } from "../base/io";

/** A cluster with open connections to its hosts alone: no API server needs to answer. */
export interface HostsOfCluster {
    readonly inventory: ClusterInventory;
    readonly remote: Remote & Tunnels;
}

/** Works on the hosts of the cluster that the options name, and closes its connections after that. @throws ConfigError */
export async function withHosts<T>(
    options: ClusterOptions,
    io: Io,
    work: (hosts: HostsOfCluster) => Promise<T>,
): Promise<T> {
    const source = outputsSource(options);
    const { inventory } = await readStackOutputs(source.kind === "stack" ? { ...source, showSecrets: false } : source);
    const remote = openSsh({ identity: sshIdentity(options, io.environment), proxy: inventory.proxy });
    try {
        return await work({ inventory, remote });
    } finally {
        remote.close();
    }
}

/** Works on the cluster that the options name, and closes its connections after that. @throws ConfigError when it takes none */
export async function withSnapshots<T>(
    options: ClusterOptions,
    io: Io,
    work: (cluster: SnapshotCluster, remote: Remote & Tunnels) => Promise<T>,
): Promise<T> {
    return withHosts(options, io, ({ inventory, remote }) => {
        if (inventory.snapshotPolicy === null) {
            const message = `${inventory.clusterName} takes no snapshots; write a public key of age there, then pulumi up`;
            throw new ConfigError("quorate:cluster", [{ path: "snapshots.recipients", message }]);
        }
        const snapshots = openSnapshots(remote, { inventory, clock: systemClock, timeout: options.timeout });
        return work({ inventory, snapshots }, remote);
    });
}
