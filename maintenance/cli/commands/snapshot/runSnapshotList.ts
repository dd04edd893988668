import type { ClusterOptions } from "../../options/commonOptions";
import { EXIT } from "../../../base/exitCodes";
import type { Io } from "../../../base/io";
import { snapshotList, snapshotTable } from "../../../report/snapshotList";
import { printResult } from "../../printResult";
import { areAllDrained, type ClusterWithDrains } from "../../hostsOfCluster";

/** Prints every snapshot and returns the exit status: 4 when a location other than a drained host cannot be read. @throws ConfigError */
export async function listSnapshots(cluster: ClusterWithDrains, options: ClusterOptions, io: Io): Promise<number> {
    const list = snapshotList(cluster.inventory, await cluster.snapshots.contents());
    printResult(io, options, list, (paint) => snapshotTable(list, paint));
    const places = list.unread.map(({ place }) => place);
    return (await areAllDrained(cluster, places)) ? EXIT.ok : EXIT.unhealthy;
}
