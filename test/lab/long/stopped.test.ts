import { stopped } from "../cluster/stopped";
import { suiteCluster } from "../clusterLab";

describe("when a run cannot go on", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    stopped(lab);
});
