import { changed, changedBack } from "../cluster/changed";
import { destroyed } from "../cluster/destroyed";
import { failing } from "../cluster/failing";
import { led } from "../cluster/led";
import { served } from "../cluster/served";
import { suiteCluster } from "../clusterLab";

/** The groups share one cluster and run in this order. Each leaves it healthy. */
describe("the lifecycle of a cluster on the lab", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("when its workloads are disrupted", () => served(lab));
    describe("when etcd's leader changes", () => led(lab));
    describe("when something fails", () => failing(lab, ["lb1", "lb2"], ["cp1", "cp2", "cp3"]));
    describe("when its configuration is edited", () => {
        changed(lab);
        changedBack(lab);
    });
    describe("when it is destroyed", () => destroyed(lab));
});
