import { accidentCases } from "../cluster/accidents";
import { killedRemovalCases } from "../cluster/killedRemoval";
import { suiteCluster } from "../clusterLab";

/** The groups share one cluster. Each leaves it healthy. */
describe("a cluster on the lab", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("when pulumi up is killed in a removal", () => killedRemovalCases(lab));
    describe("after an accident", () => accidentCases(lab));
});
