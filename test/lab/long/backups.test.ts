import { snapshotCases } from "../cluster/snapshots";
import { veleroCases } from "../cluster/velero";
import { suiteCluster } from "../clusterLab";

/** The groups share one cluster and run in this order, but are independent. The store is a local S3 server. */
describe("a cluster with a store", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("that takes snapshots", () => snapshotCases(lab));
    describe("that is backed up by Velero", () => veleroCases(lab));
});
