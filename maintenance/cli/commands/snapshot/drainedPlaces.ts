import type { SnapshotCluster } from "../../../ports/findSnapshot";
import type { RecoveryPorts } from "../../../ports/recoveryPorts";
import { openRecoveryPorts } from "../../../adapters/open/openRecoveryPorts";
import type { Io } from "../../../base/io";
import { withSnapshots } from "../../hostsOfCluster";
import type { ClusterOptions } from "../../options/commonOptions";

/** A cluster whose drained and fenced hosts can be looked up. */
export type ClusterWithDrains = SnapshotCluster & Partial<Pick<RecoveryPorts, "drains">>;

/** Like {@link withSnapshots}, with a lookup of drained hosts. */
export function withSnapshotsAndDrains<T>(
    options: ClusterOptions,
    io: Io,
    work: (cluster: ClusterWithDrains) => Promise<T>,
): Promise<T> {
    return withSnapshots(options, io, (cluster, remote) =>
        work({ ...cluster, drains: () => openRecoveryPorts(remote, cluster.inventory, options.timeout).drains() }),
    );
}

/** Whether each of these unreadable locations is a drained or fenced host, which may be off. */
export async function areAllDrained({ drains }: ClusterWithDrains, places: readonly string[]): Promise<boolean> {
    if (places.length === 0) return true;
    const drained = (await drains?.()) ?? {};
    return places.every((place) => Object.hasOwn(drained, place));
}
