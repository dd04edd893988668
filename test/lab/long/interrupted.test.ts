import { interrupted } from "../cluster/interrupted";
import { suiteCluster } from "../clusterLab";

describe("when pulumi up is interrupted", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    interrupted(lab);
});
