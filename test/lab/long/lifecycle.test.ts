import { hostReplacementCases, hostReturnCases } from "../cluster/changed";
import { destroyCases } from "../cluster/destroyed";
import { hostFailureCases } from "../cluster/failing";
import { leadershipTransferCases } from "../cluster/led";
import { servingCases } from "../cluster/served";
import { suiteCluster } from "../clusterLab";

/** The groups share one cluster and run in this order. Each leaves it healthy. */
describe("the lifecycle of a cluster on the lab", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("when its workloads are disrupted", () => servingCases(lab));
    describe("when etcd's leader changes", () => leadershipTransferCases(lab));
    describe("when something fails", () => hostFailureCases(lab, ["lb1", "lb2"], ["cp1", "cp2", "cp3"]));
    describe("when its configuration is edited", () => {
        hostReplacementCases(lab);
        hostReturnCases(lab);
    });
    describe("when it is destroyed", () => destroyCases(lab));
});
