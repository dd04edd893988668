import { dataFormat, type ClusterOptions } from "../../options/commonOptions";
import { EXIT } from "../../../base/exitCodes";
import type { Io } from "../../../base/io";
import { dataText } from "../../../report/dataText";
import { paintFor } from "../../../report/paint";
import { snapshotList, snapshotTable } from "../../../report/snapshotList";
import { areAllDrained, type ClusterWithDrains, withSnapshotsAndDrains } from "./drainedPlaces";

/** Prints every snapshot and returns the exit status: 4 when a location other than a drained host cannot be read. @throws ConfigError */
export function runSnapshotList(options: ClusterOptions, io: Io): Promise<number> {
    return withSnapshotsAndDrains(options, io, (cluster) => listSnapshots(cluster, options, io));
}

/** Lists the snapshots of a cluster that is already connected. */
export async function listSnapshots(cluster: ClusterWithDrains, options: ClusterOptions, io: Io): Promise<number> {
    const list = snapshotList(cluster.inventory, await cluster.snapshots.contents());
    const format = dataFormat(options);
    const table = () => `${snapshotTable(list, paintFor(io.stdout, io.environment))}\n`;
    io.stdout.write(format === undefined ? table() : dataText(list, format));
    const places = list.unread.map(({ place }) => place);
    return (await areAllDrained(cluster, places)) ? EXIT.ok : EXIT.unhealthy;
}
