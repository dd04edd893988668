import { interruptedUpCases } from "../cluster/interrupted";
import { killedCreationCases } from "../cluster/killedCreation";
import { HOSTS } from "../cluster/traces";
import { ClusterLab } from "../clusterLab";
import { preparedCluster } from "../preparedCluster";

/** The first group needs new hosts. The second replaces them for each case. */
describe("the creation of a cluster", function () {
    this.timeout(60 * 60_000);
    const lab = new ClusterLab();

    before(async function () {
        await preparedCluster(this, lab, Object.fromEntries(HOSTS.map((name) => [name, ""])));
    });
    after(async () => lab.stop());

    describe("when pulumi up is killed thirty times", () => killedCreationCases(lab));
    describe("when pulumi up is interrupted", () => interruptedUpCases(lab));
});
