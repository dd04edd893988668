import { dataFormat, type ClusterOptions } from "../../options/commonOptions";
import { EXIT } from "../../../base/exitCodes";
import type { Io } from "../../../base/io";
import { dataText } from "../../../report/dataText";
import { paintFor } from "../../../report/paint";
import { snapshotList, snapshotTable } from "../../../report/snapshotList";
import type { SnapshotCluster } from "../../../cluster/findSnapshot";
import { withSnapshots } from "../../hostsOfCluster";

/** Prints every snapshot and returns the exit status: 4 when a store did not say what it has. @throws ConfigError */
export function runSnapshotList(options: ClusterOptions, io: Io): Promise<number> {
    return withSnapshots(options, io, (cluster) => listSnapshots(cluster, options, io));
}

/** The same on a cluster that is open. */
export async function listSnapshots(
    { inventory, snapshots }: SnapshotCluster,
    options: ClusterOptions,
    io: Io,
): Promise<number> {
    const list = snapshotList(inventory, await snapshots.contents());
    const format = dataFormat(options);
    const table = () => `${snapshotTable(list, paintFor(io.stdout, io.environment))}\n`;
    io.stdout.write(format === undefined ? table() : dataText(list, format));
    return list.unread.length === 0 ? EXIT.ok : EXIT.unhealthy;
}
