import { creationCases, rebootCases } from "../cluster/topology";
import { suiteCluster } from "../clusterLab";

describe("a cluster with five control planes", function () {
    this.timeout(40 * 60_000);
    const lab = suiteCluster("--profile", "five");

    creationCases(lab);
    rebootCases(lab, "five");
});
