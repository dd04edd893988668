import { snapshotCases } from "../cluster/snapshots";
import { veleroCases } from "../cluster/velero";
import { suiteCluster } from "../clusterLab";

/** One cluster for both groups, in this order. Neither needs the other. The store is an S3 server on the machine. */
describe("a cluster with a store", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("that takes snapshots", () => snapshotCases(lab));
    describe("whose backups by Velero", () => veleroCases(lab));
});
