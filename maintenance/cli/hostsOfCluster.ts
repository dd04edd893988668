import type { ClusterInventory } from "../../model/inventory";
import { openSnapshots } from "../adapters/host/snapshotProgram";
import { readStackOutputs } from "../adapters/pulumi/stackOutputs";
import { announcingWaits } from "../adapters/ssh/announcingWaits";
import type { Remote, Tunnels } from "../adapters/ssh/remote";
import { systemClock } from "../base/clock";
import type { Io } from "../base/io";
import { type SnapshotCluster } from "../ports/findSnapshot";
import { distributionOf } from "../ports/distributions/distribution";
import type { RecoveryPorts } from "../ports/recoveryPorts";
import { outputsSource } from "./clusterSource";
import { openRemote } from "./openRemote";
import { matchedRemote, REFUSES } from "./matchClusterFile";
import type { ClusterOptions } from "./options/commonOptions";

/** A cluster with only SSH connections, so no API server needs to be up. */
export interface HostsOfCluster {
    readonly inventory: ClusterInventory;
    readonly remote: Remote & Tunnels;
}

/**
 * Runs `work` with SSH connections to the cluster that the options select, and then closes them. @throws ConfigError
 */
export async function withHosts<T>(
    options: ClusterOptions,
    io: Io,
    work: (hosts: HostsOfCluster) => Promise<T>,
): Promise<T> {
    const source = outputsSource(options);
    const outputs = await readStackOutputs(source.kind === "stack" ? { ...source, showSecrets: false } : source);
    const { inventory } = outputs;
    const report = (line: string) => void io.stderr.write(`quorate: ${line}\n`);
    const ssh = announcingWaits(await openRemote(options, io, inventory), report);
    try {
        const remote = await matchedRemote(outputs, ssh, options, io, REFUSES.data);
        return await work({ inventory, remote });
    } finally {
        ssh.close();
    }
}

/**
 * Like {@link withHosts}, with access to the snapshots. @throws ConfigError if the cluster has no snapshots configured
 */
export async function withSnapshots<T>(
    options: ClusterOptions,
    io: Io,
    work: (cluster: ClusterWithDrains) => Promise<T>,
): Promise<T> {
    return withHosts(options, io, ({ inventory, remote }) => {
        distributionOf(inventory).snapshots.require(inventory);
        const snapshots = openSnapshots(remote, { inventory, clock: systemClock, timeout: options.timeout });
        const drains: RecoveryPorts["drains"] = () => {
            // Loaded late, because only an unreadable location needs these adapters.
            const late =
                require("../adapters/open/openRecoveryPorts") as typeof import("../adapters/open/openRecoveryPorts");
            return late.openRecoveryPorts(remote, inventory, options.timeout).drains();
        };
        return work({ inventory, snapshots, drains });
    });
}

/** A cluster whose drained and fenced hosts can be looked up. */
export type ClusterWithDrains = SnapshotCluster & Partial<Pick<RecoveryPorts, "drains">>;

/** Whether each of these unreadable locations is a drained or fenced host, which may be off. */
export async function areAllDrained({ drains }: ClusterWithDrains, places: readonly string[]): Promise<boolean> {
    if (places.length === 0) return true;
    const drained = (await drains?.()) ?? {};
    return places.every((place) => Object.hasOwn(drained, place));
}
