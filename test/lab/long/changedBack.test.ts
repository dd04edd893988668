import { changed, changedBack } from "../cluster/changed";
import { suiteCluster } from "../clusterLab";

describe("hosts that are replaced, and come back", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    changed(lab);
    changedBack(lab);
});
